using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.LoggedModels;

/// <summary>Searches the logged models of some experiments in memory.</summary>
internal static class LoggedModelSearch
{
    private const int DefaultResults = 100;
    private const int MaxResults = 10_000;
    private const int ModelsPerQuery = 16;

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
        var offset = fields.Offset();
        var limit = fields.MaxResults(DefaultResults, MaxResults);
        var models = await ListAsync(call, filter);

        // A model can have very many points, so they are read only if the search needs them, and only its sort keys are kept.
        var needsMetrics =
            datasets.Count > 0
            || filter.Any(clause => clause.Field.Kind == SearchFieldKind.Metric)
            || order.Exists(each => each.Key.Field.Kind == SearchFieldKind.Metric);
        List<(Found Found, object?[] Keys)> matches = [];
        foreach (var batch in models.Chunk(ModelsPerQuery))
        {
            var metrics = await ReadMetricsAsync(call, needsMetrics ? batch : []);
            foreach (var found in batch)
            {
                var own = metrics[found.Model.Id];
                if (MatchesMetrics([.. own], filter, datasets))
                    matches.Add(
                        (
                            found,
                            [
                                .. order.Select(each =>
                                    SortValue(found.Model, own, each.Key.Field, each.Dataset)
                                ),
                            ]
                        )
                    );
            }
        }

        var sorted = matches.OrderBy(_ => 0);
        foreach (var (index, (key, _)) in order.Index())
            sorted = sorted.ThenBy(
                match => match.Keys[index],
                Comparer<object?>.Create(key.Compare)
            );
        var page = sorted
            .ThenByDescending(match => match.Found.Model.CreatedAt)
            .ThenBy(match => match.Found.Model.Id, StringComparer.Ordinal)
            .Select(match => match.Found)
            .Page(offset, limit);

        var shown = await ReadMetricsAsync(call, page.Items);
        List<object> results = [];
        foreach (var (model, _) in page.Items)
            results.Add(await LoggedModelJson.OfAsync(call, model, shown[model.Id]));
        return new { Models = results, page.NextPageToken };
    }

    /// <summary>Lists the models that match the conditions on anything but metrics.</summary>
    private static async Task<List<Found>> ListAsync(
        MlflowCall call,
        IReadOnlyList<SearchClause> filter
    )
    {
        if (call.Fields.Texts("experiment_ids") is not { Count: > 0 } ids)
            throw call.Fields.Missing("experiment_ids");

        var clauses = filter.Where(clause => clause.Field.Kind != SearchFieldKind.Metric).ToList();
        List<Found> models = [];
        foreach (var experiment in await call.Scope.ReadableAsync(ids))
        {
            var all = await call.Service<ILoggedModelStore>()
                .ListAsync(experiment.Id, call.Aborted);
            models.AddRange(
                all.Where(model => !model.IsDeleted)
                    .Where(model =>
                        clauses.TrueForAll(clause => clause.Matches(ValueOf(model, clause.Field)))
                    )
                    .Select(model => new Found(model, experiment.Project))
            );
        }
        return models;
    }

    private static async Task<ILookup<string?, TrackedMetric>> ReadMetricsAsync(
        MlflowCall call,
        IEnumerable<Found> models
    )
    {
        List<TrackedMetric> metrics = [];
        foreach (var project in models.GroupBy(found => found.Project, found => found.Model.Id))
            metrics.AddRange(
                await call.Scope.Store.ListModelMetricsAsync(
                    project.Key,
                    [.. project],
                    call.Aborted
                )
            );
        return metrics.ToLookup(metric => metric.ModelId);
    }

    private static (SortKey Key, Dataset Dataset) ReadOrder(MlflowFields entry)
    {
        // The name is not quoted, whatever characters it has.
        var name = entry.Text("field_name");
        var field = name.Split('.', 2) is ["metrics", var metric]
            ? new SearchField(SearchFieldKind.Metric, metric.Trim('`'))
            : SearchGrammar.LoggedModels.ParseOrderBy([name])[0].Field;
        return (
            new(field, entry.OptionalBoolean("ascending") ?? true),
            new(entry.NonEmptyText("dataset_name"), entry.NonEmptyText("dataset_digest"))
        );
    }

    // As in MLflow, a condition on a metric holds if it holds for any of the model's values on the selected datasets.
    private static bool MatchesMetrics(
        List<TrackedMetric> metrics,
        IReadOnlyList<SearchClause> filter,
        List<Dataset> datasets
    )
    {
        if (datasets.Count > 0)
            metrics.RemoveAll(metric => !datasets.Exists(dataset => dataset.Includes(metric)));

        return (datasets.Count == 0 || metrics.Count > 0)
            && filter
                .Where(clause => clause.Field.Kind == SearchFieldKind.Metric)
                .All(clause =>
                    metrics.Exists(metric =>
                        metric.Key == clause.Field.Key && clause.Matches(metric.Value)
                    )
                );
    }

    private static object? SortValue(
        LoggedModel model,
        IEnumerable<TrackedMetric> metrics,
        SearchField field,
        Dataset dataset
    ) =>
        field.Kind == SearchFieldKind.Metric
            ? Latest(metrics, field.Key, dataset)
            : ValueOf(model, field);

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
            { Kind: SearchFieldKind.Param } => model.Parameters.GetValueOrDefault(field.Key),
            { Kind: SearchFieldKind.Tag } => model.Tags.GetValueOrDefault(field.Key),
            { Key: "name" } => model.Name,
            { Key: "model_id" } => model.Id,
            { Key: "model_type" } => model.ModelType,
            { Key: "status" } => model.Status.ToString().ToUpperInvariant(),
            { Key: "source_run_id" } => model.SourceRunId,
            { Key: "creation_timestamp" } => model.CreatedAt,
            _ => model.UpdatedAt,
        };

    private sealed record Found(LoggedModel Model, string Project);

    /// <summary>Selects metrics by their dataset; null matches anything.</summary>
    private sealed record Dataset(string? Name, string? Digest)
    {
        public bool Includes(TrackedMetric metric) =>
            (Name is null || Name == metric.DatasetName)
            && (Digest is null || Digest == metric.DatasetDigest);
    }
}
