using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Mlflow.Artifacts;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Registry;
using OrleansMl.Mlflow.Tracking;

namespace OrleansMl.Mlflow.GraphQl;

/// <summary>Runs one GraphQL query: calls the REST API's handlers, with their access checks, and selects from their responses.</summary>
internal sealed class GraphQlExecutor(HttpContext context)
{
    // Each run that selects its experiment or its model versions costs a call.
    private const int MaxCalls = 2_000;

    private int _calls;

    public Task<JsonObject> RunAsync(IReadOnlyList<GraphQlField> fields)
    {
        Check(GraphQlSchema.Root, fields);
        return SelectAsync([], GraphQlSchema.Root, fields);
    }

    private static void Check(string type, IReadOnlyList<GraphQlField> fields)
    {
        foreach (var field in fields)
        {
            var fieldType = GraphQlSchema.FindField(type, field.Name)?.Trim('[', ']')
                ?? throw new InvalidInputException($"Type '{type}' has no field '{field.Name}'.");
            if (GraphQlSchema.IsObject(fieldType) && field.Selections.Count == 0)
                throw new InvalidInputException(
                    $"Field '{field.Name}' is an object: select some of its fields."
                );

            Check(fieldType, field.Selections);
        }
    }

    private async Task<JsonObject> SelectAsync(
        JsonObject source,
        string type,
        IReadOnlyList<GraphQlField> fields
    )
    {
        var result = new JsonObject();
        foreach (var field in fields)
        {
            var value = await ResolveAsync(source, type, field);
            result[field.Alias ?? field.Name] = await ShapeAsync(
                value,
                GraphQlSchema.FindField(type, field.Name)!,
                field.Selections
            );
        }

        return result;
    }

    private async Task<JsonNode?> ResolveAsync(JsonObject source, string type, GraphQlField field)
    {
        var input = field.Arguments["input"] as JsonObject ?? [];
        return (type, field.Name) switch
        {
            (_, GraphQlSchema.TypeName) => type,
            (_, "test") => new JsonObject
            {
                ["output"] = field.Arguments["inputString"]?.DeepClone(),
            },
            (_, "mlflowGetExperiment") => await CallAsync(
                MlflowExperimentEndpoints.GetAsync,
                input
            ),
            (_, "mlflowSearchDatasets") => await CallAsync(
                MlflowExperimentEndpoints.ListDatasetsAsync,
                input
            ),
            (_, "mlflowGetRun") => await CallAsync(MlflowRunEndpoints.GetAsync, input),
            (_, "mlflowSearchRuns") => await CallAsync(MlflowRunEndpoints.SearchAsync, input),
            (_, "mlflowGetMetricHistoryBulkInterval") => await CallAsync(
                MlflowMetricEndpoints.GetSampledAsync,
                input
            ),
            (_, "mlflowListArtifacts") => await CallAsync(ArtifactEndpoints.ListOfRunAsync, input),
            (_, "mlflowSearchModelVersions") => await CallAsync(
                RegistrySearch.VersionsAsync,
                input
            ),
            (GraphQlSchema.Run, "experiment") => (
                await CallAsync(MlflowExperimentEndpoints.GetAsync, source["info"]!)
            )["experiment"],
            (GraphQlSchema.Run, "modelVersions") => await FindVersionsAsync(
                source["info"]!["run_id"]!
            ),
            _ => source[JsonNamingPolicy.SnakeCaseLower.ConvertName(field.Name)],
        };
    }

    private async Task<JsonNode?> FindVersionsAsync(JsonNode runId) =>
        (
            await CallAsync(
                RegistrySearch.VersionsAsync,
                new JsonObject { ["filter"] = $"run_id = '{runId}'" }
            )
        )["model_versions"];

    private async Task<JsonNode> CallAsync(Func<MlflowCall, Task<object?>> handler, JsonNode input)
    {
        if (++_calls > MaxCalls)
            throw new InvalidInputException(
                $"The query needs more than {MaxCalls} lookups, because it asks for the experiment or model versions of too many runs. Request fewer runs."
            );

        var response = await handler(
            new MlflowCall(context, new MlflowFields(JsonSerializer.SerializeToElement(input)))
        );
        return JsonSerializer.SerializeToNode(response, MlflowJson.Options)!;
    }

    // The REST API omits empty lists and unset values, whereas GraphQL returns every selected field.
    private async Task<JsonNode?> ShapeAsync(
        JsonNode? value,
        string type,
        IReadOnlyList<GraphQlField> fields
    )
    {
        if (type is ['[', .. var itemType, ']'])
        {
            var items = new JsonArray();
            foreach (var item in value?.AsArray() ?? [])
                items.Add(await ShapeAsync(item, itemType, fields));
            return items;
        }

        return type switch
        {
            GraphQlSchema.Text => value?.ToString() ?? "",
            GraphQlSchema.Long => value?.ToString() ?? "0",
            GraphQlSchema.Boolean => value?.DeepClone() ?? false,

            // GraphQL has no NaN or infinity, which the REST API sends as strings.
            GraphQlSchema.Float => value?.GetValueKind() == JsonValueKind.Number
                ? value.DeepClone()
                : null,
            _ => value is null ? null : await SelectAsync(value.AsObject(), type, fields),
        };
    }
}
