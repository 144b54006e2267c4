using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Evaluation;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Evaluation;

/// <summary>MLflow's routes for evaluation datasets.</summary>
internal static class EvaluationDatasetEndpoints
{
    private const string All = "/api/3.0/mlflow/datasets";
    private const string One = All + "/{id}";
    private const int MaxRecordsPerRequest = 20_000;

    private static readonly SortKey NewestFirst = new(
        new(SearchFieldKind.Attribute, "created_time"),
        IsAscending: false
    );

    public static void Map(IEndpointRouteBuilder routes)
    {
        Read($"GET {All}/search", "Search evaluation datasets", SearchAsync);
        Read($"POST {All}/search", "Search evaluation datasets", SearchAsync);
        Read($"GET {One}", "Get an evaluation dataset", GetAsync);
        Read($"GET {One}/records", "List an evaluation dataset's records", ReadRecordsAsync);
        Read(
            $"GET {One}/experiment-ids",
            "List an evaluation dataset's experiments",
            ListExperimentsAsync
        );

        Write($"POST {All}/create", "Create an evaluation dataset", CreateAsync);
        Write($"DELETE {One}", "Delete an evaluation dataset", DeleteAsync);
        Write($"PATCH {One}/tags", "Set tags of an evaluation dataset", SetTagsAsync);
        Write($"DELETE {One}/tags/{{**key}}", "Delete an evaluation dataset's tag", DeleteTagAsync);
        Write($"POST {One}/records", "Add or update evaluation records", UpsertRecordsAsync);
        Write($"DELETE {One}/records", "Delete evaluation records", DeleteRecordsAsync);
        Write(
            $"POST {One}/add-experiments",
            "Add an evaluation dataset to experiments",
            AddExperimentsAsync
        );
        Write(
            $"POST {One}/remove-experiments",
            "Remove an evaluation dataset from experiments",
            RemoveExperimentsAsync
        );

        void Read(string route, string summary, Func<MlflowCall, Task<object?>> handler) =>
            routes.MapMlflow(route, Permission.Read, summary, handler);

        void Write(string route, string summary, Func<MlflowCall, Task<object?>> handler) =>
            routes.MapMlflow(route, Permission.Train, summary, handler);
    }

    private static async Task<object?> CreateAsync(MlflowCall call)
    {
        var name = call.Fields.Text("name");
        TrackingRules.CheckLength(name, TrackingRules.MaxNameLength, "name");
        var tags = call.Fields.NonEmptyText("tags") is null ? [] : ReadTags(call.Fields);
        var experiments = await ExperimentsAsync(call);
        var project = experiments.FirstOrDefault()?.Project ?? call.Scope.Home;
        call.Scope.Require(project);

        var now = call.Now;
        var user = tags.GetValueOrDefault("mlflow.user");
        var dataset = new EvaluationDataset($"d-{Guid.NewGuid():N}", project, name, now, now)
        {
            CreatedBy = user,
            UpdatedBy = user,
        }
            .WithTags(tags)
            .WithExperiments(experiments);

        // A deleted project's datasets are purged together with its default experiment, so that must exist.
        await call.Scope.Store.GetDefaultExperimentAsync(project, call.Aborted);
        await Store(call).AddAsync(dataset, call.Aborted);
        return new { Dataset = await JsonAsync(call, dataset) };
    }

    private static async Task<object?> GetAsync(MlflowCall call) =>
        new { Dataset = await JsonAsync(call, await FindAsync(call)) };

    private static async Task<object?> SearchAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var grammar = SearchGrammar.EvaluationDatasets;
        var filter = grammar.ParseFilter(fields.OptionalText("filter_string"));
        var order = grammar.ParseOrderBy(fields.Texts("order_by")).Append(NewestFirst);
        var offset = fields.Offset();
        var limit = fields.MaxResults(1000, 50_000);
        var experiments = await ExperimentIdsAsync(call);

        var page = (await Store(call).ListAsync(call.Scope.ReadableProjects, call.Aborted))
            .Where(dataset => experiments.Count == 0 || experiments.Overlaps(dataset.ExperimentIds))
            .OrderByDescending(dataset => dataset.Id, StringComparer.Ordinal)
            .Search(filter, order, ValueOf)
            .Page(offset, limit);
        List<object> datasets = [];
        foreach (var dataset in page.Items)
            datasets.Add(await JsonAsync(call, dataset));
        return new { datasets, page.NextPageToken };
    }

    // As on MLflow's server, deleting a dataset that does not exist succeeds.
    private static async Task<object?> DeleteAsync(MlflowCall call)
    {
        if (await TryFindAsync(call) is { } dataset)
            await Store(call).DeleteAsync(dataset.Id, call.Aborted);
        return null;
    }

    private static Task<object?> SetTagsAsync(MlflowCall call)
    {
        var tags = ReadTags(call.Fields);
        return UpdateAsync(call, dataset => dataset.WithTags(tags));
    }

    private static async Task<object?> DeleteTagAsync(MlflowCall call)
    {
        var key =
            call.Context.Request.RouteValues["key"] as string ?? throw call.Fields.Missing("key");
        await UpdateAsync(call, dataset => dataset with { Tags = dataset.Tags.Remove(key) });
        return null;
    }

    private static async Task<object?> ListExperimentsAsync(MlflowCall call) =>
        new { ExperimentIds = await DisplayIdsAsync(call, await FindAsync(call)) };

    private static async Task<object?> AddExperimentsAsync(MlflowCall call)
    {
        var experiments = await ExperimentsAsync(call);
        return await UpdateAsync(call, dataset =>
            dataset.WithExperiments(experiments) with
            {
                UpdatedAt = call.Now,
            }
        );
    }

    private static async Task<object?> RemoveExperimentsAsync(MlflowCall call)
    {
        var ids = await ExperimentIdsAsync(call);
        return await UpdateAsync(call, dataset =>
            dataset with
            {
                ExperimentIds = [.. dataset.ExperimentIds.Except(ids)],
                UpdatedAt = call.Now,
            }
        );
    }

    private static async Task<object?> UpsertRecordsAsync(MlflowCall call)
    {
        var dataset = await FindAsync(call);
        var records = call.Fields.Json<JsonArray>("records");
        if (records.Count > MaxRecordsPerRequest)
            throw new InvalidInputException(
                $"A request can have at most {MaxRecordsPerRequest} records, got {records.Count}. Send the records in several requests."
            );

        var inserted = await Store(call)
            .UpsertRecordsAsync(
                dataset.Id,
                [.. records.Select(EvaluationRecords.Check)],
                call.Aborted
            );
        return new { InsertedCount = inserted, UpdatedCount = records.Count - inserted };
    }

    private static async Task<object?> ReadRecordsAsync(MlflowCall call)
    {
        var offset = call.Fields.Offset();
        var limit = call.Fields.MaxResults(1000, 100_000);
        var page = await Store(call)
            .ReadRecordsAsync((await FindAsync(call)).Id, offset, limit, call.Aborted);
        return new { Records = $"[{string.Join(',', page.Items)}]", page.NextPageToken };
    }

    private static async Task<object?> DeleteRecordsAsync(MlflowCall call)
    {
        var dataset = await FindAsync(call);
        var ids = call.Fields.Texts("dataset_record_ids");
        return new
        {
            DeletedCount = await Store(call).DeleteRecordsAsync(dataset.Id, ids, call.Aborted),
        };
    }

    private static IEvaluationDatasetStore Store(MlflowCall call) =>
        call.Service<IEvaluationDatasetStore>();

    private static async Task<EvaluationDataset> FindAsync(MlflowCall call) =>
        await TryFindAsync(call)
        ?? throw new NotFoundException($"Evaluation dataset '{call.RouteValue("id")}' not found.");

    private static async Task<EvaluationDataset?> TryFindAsync(MlflowCall call)
    {
        var dataset = await Store(call).FindAsync(call.RouteValue("id"), call.Aborted);
        if (dataset is null || !call.Scope.MayRead(dataset.Project))
            return null;

        call.Scope.Require(dataset.Project);
        return dataset;
    }

    private static async Task<object?> UpdateAsync(
        MlflowCall call,
        Func<EvaluationDataset, EvaluationDataset> change
    )
    {
        var changed = await Store(call)
            .UpdateAsync((await FindAsync(call)).Id, change, call.Aborted);
        return new { Dataset = await JsonAsync(call, changed) };
    }

    private static async Task<HashSet<long>> ExperimentIdsAsync(MlflowCall call)
    {
        HashSet<long> ids = [];
        foreach (var id in call.Fields.Texts("experiment_ids"))
            ids.Add(await call.Scope.ParseIdAsync(id));
        return ids;
    }

    private static async Task<List<Experiment>> ExperimentsAsync(MlflowCall call)
    {
        List<Experiment> experiments = [];
        foreach (var id in await ExperimentIdsAsync(call))
            experiments.Add(await call.Scope.ExperimentAsync(id));
        return experiments;
    }

    /// <summary>Reads tags as MLflow does: null leaves a tag as it is, and other values become the text that Python would print.</summary>
    private static Dictionary<string, string> ReadTags(MlflowFields fields) =>
        fields
            .Json<JsonObject>("tags")
            .Where(tag => tag.Value is not null)
            .ToDictionary(
                tag => tag.Key,
                tag =>
                    tag.Value!.GetValueKind() switch
                    {
                        JsonValueKind.String => tag.Value.ToString(),
                        JsonValueKind.True => bool.TrueString,
                        JsonValueKind.False => bool.FalseString,
                        _ => tag.Value.ToJsonString(),
                    }
            );

    private static object? ValueOf(EvaluationDataset dataset, SearchField field) =>
        field switch
        {
            { Kind: SearchFieldKind.Tag } => dataset.Tags.GetValueOrDefault(field.Key),
            { Key: "name" } => dataset.Name,
            { Key: "created_by" } => dataset.CreatedBy,
            { Key: "last_updated_by" } => dataset.UpdatedBy,
            { Key: "created_time" } => dataset.CreatedAt,
            _ => dataset.UpdatedAt,
        };

    private static async Task<List<string>> DisplayIdsAsync(
        MlflowCall call,
        EvaluationDataset dataset
    )
    {
        List<string> ids = [];
        foreach (var id in dataset.ExperimentIds)
            ids.Add(await call.Scope.DisplayIdAsync(id));
        return ids;
    }

    private static async Task<object> JsonAsync(MlflowCall call, EvaluationDataset dataset) =>
        new
        {
            DatasetId = dataset.Id,
            dataset.Name,
            Tags = JsonSerializer.Serialize(dataset.Tags),
            dataset.Schema,
            Profile = dataset.RecordCount == 0
                ? null
                : $$"""{"num_records": {{dataset.RecordCount}}}""",
            Digest = Convert.ToHexStringLower(
                SHA256.HashData(Encoding.UTF8.GetBytes($"{dataset.Id}/{dataset.Revision}"))
            )[..8],
            CreatedTime = dataset.CreatedAt,
            LastUpdateTime = dataset.UpdatedAt,
            dataset.CreatedBy,
            LastUpdatedBy = dataset.UpdatedBy,
            ExperimentIds = await DisplayIdsAsync(call, dataset),
        };
}
