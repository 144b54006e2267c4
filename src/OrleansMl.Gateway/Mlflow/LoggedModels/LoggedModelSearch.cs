using OrleansMl.Core.Registry;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Gateway.Mlflow.LoggedModels;

/// <summary>Searches the logged models of some experiments in memory.</summary>
internal static class LoggedModelSearch
{
    private const int DefaultResults = 100;
    private const int MaxResults = 10_000;

    public static async Task<object?> RunAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var filter = SearchGrammar.LoggedModels.ParseFilter(fields.OptionalText("filter"));
        List<Dataset> datasets =
        [
            .. fields
                .Children("datasets")
                .Select(each => new Dataset(
                    each.Text("dataset_name"),
                    each.NonEmptyText("dataset_digest")
                )),
        ];
        var order = fields.Children("order_by").Select(ReadOrder).ToList();
        var (offset, limit) = (fields.Offset(), fields.MaxResults(DefaultResults, MaxResults));
        var (models, metrics) = await LoadAsync(call);

        var sorted = models
            .Where(model => Matches(model, [.. metrics[model.Id]], filter, datasets))
            .OrderBy(_ => 0);
        foreach (var (key, dataset) in order)
            sorted = sorted.ThenBy(
                model =>
                    key.Field.Kind == FieldKind.Metric
                        ? Latest(metrics[model.Id], key.Field.Key, dataset)
                        : ValueOf(model, key.Field),
                Comparer<object?>.Create(key.Compare)
            );
        var page = sorted
            .ThenByDescending(model => model.CreatedAt)
            .ThenBy(model => model.Id, StringComparer.Ordinal)
            .Page(offset, limit);

        List<object> results = [];
        foreach (var model in page.Items)
            results.Add(await LoggedModelJson.OfAsync(call, model, metrics[model.Id]));
        return new { Models = results, page.NextPageToken };
    }

    private static async Task<(List<LoggedModel>, ILookup<string?, TrackedMetric>)> LoadAsync(
        MlflowCall call
    )
    {
        if (call.Fields.Texts("experiment_ids") is not { Count: > 0 } ids)
            throw call.Fields.Missing("experiment_ids");

        List<LoggedModel> models = [];
        List<TrackedMetric> metrics = [];
        foreach (var experiment in await call.Scope.ReadableAsync(ids))
        {
            var all = await call.Service<ILoggedModelStore>()
                .ListAsync(experiment.Id, call.Aborted);
            var active = all.Where(model => !model.IsDeleted).ToList();
            models.AddRange(active);
            metrics.AddRange(
                await call.Scope.Store.ListModelMetricsAsync(
                    experiment.Project,
                    [.. active.Select(model => model.Id)],
                    call.Aborted
                )
            );
        }
        return (models, metrics.ToLookup(metric => metric.ModelId));
    }

    private static (SortKey Key, Dataset Dataset) ReadOrder(MlflowFields entry)
    {
        // The name is not quoted, whatever characters it has.
        var name = entry.Text("field_name");
        var field = name.Split('.', 2) is ["metrics", var metric]
            ? new SearchField(FieldKind.Metric, metric.Trim('`'))
            : SearchGrammar.LoggedModels.ParseOrderBy([name])[0].Field;
        return (
            new(field, entry.OptionalBoolean("ascending") ?? true),
            new(entry.NonEmptyText("dataset_name"), entry.NonEmptyText("dataset_digest"))
        );
    }

    // As in MLflow, a condition on a metric holds if it holds for any of the model's values on the selected datasets.
    private static bool Matches(
        LoggedModel model,
        List<TrackedMetric> metrics,
        IReadOnlyList<SearchClause> filter,
        List<Dataset> datasets
    )
    {
        if (datasets.Count > 0)
            metrics.RemoveAll(metric => !datasets.Exists(dataset => dataset.Includes(metric)));

        return (datasets.Count == 0 || metrics.Count > 0)
            && filter.All(clause =>
                clause.Field.Kind == FieldKind.Metric
                    ? metrics.Exists(metric =>
                        metric.Key == clause.Field.Key && clause.Matches(metric.Value)
                    )
                    : clause.Matches(ValueOf(model, clause.Field))
            );
    }

    private static double? Latest(
        IEnumerable<TrackedMetric> metrics,
        string key,
        Dataset dataset
    ) =>
        metrics
            .Where(metric => metric.Key == key && dataset.Includes(metric))
            .MaxBy(metric => (metric.Timestamp, metric.Step))
            ?.Value;

    private static object? ValueOf(LoggedModel model, SearchField field) =>
        field switch
        {
            { Kind: FieldKind.Param } => model.Parameters.GetValueOrDefault(field.Key),
            { Kind: FieldKind.Tag } => model.Tags.GetValueOrDefault(field.Key),
            { Key: "name" } => model.Name,
            { Key: "model_id" } => model.Id,
            { Key: "model_type" } => model.ModelType,
            { Key: "status" } => model.Status.ToString().ToUpperInvariant(),
            { Key: "source_run_id" } => model.SourceRunId,
            { Key: "creation_timestamp" } => model.CreatedAt,
            _ => model.UpdatedAt,
        };

    /// <summary>Selects metrics by their dataset; null matches anything.</summary>
    private sealed record Dataset(string? Name, string? Digest)
    {
        public bool Includes(TrackedMetric metric) =>
            (Name is null || Name == metric.DatasetName)
            && (Digest is null || Digest == metric.DatasetDigest);
    }
}
