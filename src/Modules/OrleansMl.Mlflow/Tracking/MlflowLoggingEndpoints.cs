using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Tracking;

/// <summary>MLflow's routes that log to a run. Each reads its whole request before it writes anything.</summary>
internal static class MlflowLoggingEndpoints
{
    private const int MaxBatchEntries = 1000;
    private const int MaxBatchPairs = 100;

    private static readonly string[] RequiredModelFields =
    [
        "artifact_path",
        "flavors",
        "utc_time_created",
        "run_id",
    ];

    public static void Map(IEndpointRouteBuilder routes)
    {
        MapBatch("log-metric", "Log a metric", fields => new() { Metrics = [ReadMetric(fields)] });
        MapBatch("log-parameter", "Log a parameter", fields => new() { Params = [fields.Pair()] });
        MapBatch("set-tag", "Set a tracked run's tag", fields => new() { Tags = [fields.Pair()] });
        MapBatch("log-batch", "Log metrics, parameters and tags in one transaction", ReadBatch);
        MapBatch("log-inputs", "Log the datasets and models that a run uses", ReadInputs);
        MapBatch("outputs", "Log the models that a run produced", ReadOutputs);
        routes.MapMlflow(
            "POST runs/delete-tag",
            Permission.Train,
            "Delete a tracked run's tag",
            DeleteTagAsync
        );
        routes.MapMlflow(
            "POST runs/log-model",
            Permission.Train,
            "Record a model in a run's tags, as MLflow 2 clients do",
            LogModelAsync
        );

        void MapBatch(string name, string summary, Func<MlflowFields, RunBatch> read) =>
            routes.MapMlflow($"POST runs/{name}", Permission.Train, summary, call =>
                LogAsync(call, call.RunId(), read(call.Fields))
            );
    }

    private static async Task<object?> LogAsync(MlflowCall call, string runId, RunBatch batch)
    {
        await call.Scope.RequireRunAsync(runId);
        await call.Scope.Store.LogAsync(runId, batch, call.Aborted);
        return null;
    }

    private static TrackedMetric ReadMetric(MlflowFields fields) =>
        new(
            fields.Text("key"),
            fields.Number("value"),
            fields.Integer("timestamp"),
            fields.OptionalInteger("step") ?? 0
        )
        {
            ModelId = fields.NonEmptyText("model_id"),
            DatasetName = fields.NonEmptyText("dataset_name"),
            DatasetDigest = fields.NonEmptyText("dataset_digest"),
        };

    private static RunBatch ReadBatch(MlflowFields fields)
    {
        var batch = new RunBatch
        {
            Metrics = [.. fields.Children("metrics").Select(ReadMetric)],
            Params = fields.Pairs("params"),
            Tags = fields.Pairs("tags"),
        };
        CheckCount(batch.Metrics.Count, MaxBatchEntries, "metrics");
        CheckCount(batch.Params.Count, MaxBatchPairs, "params");
        CheckCount(batch.Tags.Count, MaxBatchPairs, "tags");
        CheckCount(
            batch.Metrics.Count + batch.Params.Count + batch.Tags.Count,
            MaxBatchEntries,
            "metrics, params, and tags"
        );
        return batch;
    }

    private static RunBatch ReadInputs(MlflowFields fields)
    {
        var batch = new RunBatch
        {
            Datasets = [.. fields.Children("datasets").Select(ReadDataset)],
            Models =
            [
                .. fields
                    .Children("models")
                    .Select(model => new RunModelLink(model.Text("model_id"), IsOutput: false)),
            ],
        };
        CheckCount(
            batch.Datasets.Count + batch.Models.Count,
            MaxBatchEntries,
            "datasets and models"
        );
        return batch;
    }

    private static DatasetInput ReadDataset(MlflowFields input)
    {
        var dataset = input.Child("dataset");
        return new(Present("name"), Present("digest"), Present("source_type"), Present("source"))
        {
            Schema = dataset.OptionalText("schema"),
            Profile = dataset.OptionalText("profile"),
            Tags = [.. input.Pairs("tags").OrderBy(tag => tag.Key, StringComparer.Ordinal)],
        };

        string Present(string name) => dataset.OptionalText(name) ?? throw dataset.Missing(name);
    }

    private static RunBatch ReadOutputs(MlflowFields fields)
    {
        var models = fields.Has("models")
            ? fields.Children("models")
            : throw fields.Missing("models");
        CheckCount(models.Count, MaxBatchEntries, "models");
        return new()
        {
            Models =
            [
                .. models.Select(model => new RunModelLink(
                    model.Text("model_id"),
                    IsOutput: true,
                    model.OptionalInteger("step") ?? 0
                )),
            ],
        };
    }

    private static void CheckCount(int count, int limit, string what)
    {
        if (count > limit)
            throw new InvalidInputException(
                $"A batch logging request can contain at most {limit} {what}, got {count}. Send them in several requests."
            );
    }

    private static async Task<object?> DeleteTagAsync(MlflowCall call)
    {
        var id = call.RunId();
        var key = call.Fields.Text("key");
        await call.Scope.RequireRunAsync(id);

        await call.Scope.Store.ChangeRunTagAsync(
            id,
            key,
            value =>
                value is null
                    ? throw new NotFoundException($"No tag with name: {key} in run with id {id}.")
                    : null,
            call.Aborted
        );
        return null;
    }

    private static async Task<object?> LogModelAsync(MlflowCall call)
    {
        var id = call.RunId();
        var entry = HistoryEntry(call.Fields.Text("model_json"));
        await call.Scope.RequireRunAsync(id);

        await call.Scope.Store.ChangeRunTagAsync(
            id,
            TrackingTags.ModelHistory,
            Append,
            call.Aborted
        );
        return null;

        string Append(string? tag)
        {
            var history = Parse<JsonArray>(tag ?? "[]")
                ?? throw new InvalidInputException(
                    $"The tag {TrackingTags.ModelHistory} of run {id} is not a JSON list. Delete the tag."
                );
            if (!history.Any(known => JsonNode.DeepEquals(known, entry)))
                history.Add(entry.DeepClone());
            return history.ToJsonString();
        }
    }

    /// <summary>Returns the part of an MLmodel document that the history tag keeps.</summary>
    private static JsonObject HistoryEntry(string modelJson)
    {
        var model = Parse<JsonObject>(modelJson)
            ?? throw new InvalidInputException(
                "Malformed model info: model_json is not a JSON object."
            );
        if (
            RequiredModelFields.Where(name => !model.ContainsKey(name)).ToList() is
            { Count: > 0 } missing
        )
            throw new InvalidInputException(
                $"Model json is missing mandatory fields: {string.Join(", ", missing)}."
            );

        foreach (var (_, flavor) in model["flavors"] as JsonObject ?? [])
            (flavor as JsonObject)?.Remove("config");
        return new(
            model
                .Where(field =>
                    field.Key == "model_uuid" || RequiredModelFields.Contains(field.Key)
                )
                .Select(field => KeyValuePair.Create(field.Key, field.Value?.DeepClone()))
        );
    }

    private static T? Parse<T>(string json)
        where T : JsonNode
    {
        try
        {
            return JsonNode.Parse(json, documentOptions: new() { AllowDuplicateProperties = false })
                as T;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
