using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Tracking;

/// <summary>MLflow's routes that read the history of a metric.</summary>
internal static class MlflowMetricEndpoints
{
    private const int MaxPage = 100_000;
    private const int MaxBulkPoints = 25_000;
    private const int MaxRuns = 100;
    private const int MaxSampledSteps = 2500;

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMlflow(
            "GET metrics/get-history",
            Permission.Read,
            "Get the points of a run's metric",
            GetAsync
        );
        routes.MapMlflow(
            "GET metrics/get-history-bulk",
            Permission.Read,
            "Get the points of a metric for several runs",
            GetBulkAsync
        );
        routes.MapMlflow(
            "GET metrics/get-history-bulk-interval",
            Permission.Read,
            "Get a metric for several runs at evenly sampled steps",
            GetSampledAsync
        );
    }

    private static async Task<object?> GetAsync(MlflowCall call)
    {
        var id = call.RunId();
        var key = call.Fields.Text("metric_key");
        var offset = call.Fields.Offset();
        var limit = Math.Min(call.Fields.MaxResults(MaxPage, int.MaxValue), MaxPage);
        if (!await IsReadableAsync(call, id))
            return null;

        var page = await call.Scope.Store.GetMetricHistoryAsync(
            id,
            key,
            offset,
            limit,
            call.Aborted
        );
        return new { Metrics = page.Items, page.NextPageToken };
    }

    // MLflow's server returns an empty history for an unknown run. Another project's run must look the same.
    private static async Task<bool> IsReadableAsync(MlflowCall call, string id)
    {
        if (
            await call.Scope.Store.FindRunAsync(id, call.Aborted) is not { } run
            || !call.Scope.MayRead(run.Project)
        )
            return false;

        call.Scope.Require(run.Project);
        return true;
    }

    private static async Task<object?> GetBulkAsync(MlflowCall call)
    {
        var ids = call.Fields.Texts("run_id");
        if (ids.Count == 0)
            throw new InvalidInputException(
                "GetMetricHistoryBulk request must specify at least one run_id."
            );
        if (ids.Count > MaxRuns)
            throw new InvalidInputException(
                $"GetMetricHistoryBulk request cannot specify more than {MaxRuns} run_ids, got {ids.Count}."
            );

        var key = call.Fields.NonEmptyText("metric_key")
            ?? throw new InvalidInputException(
                "GetMetricHistoryBulk request must specify a metric_key."
            );
        var limit = Math.Min(call.Fields.MaxResults(MaxBulkPoints, int.MaxValue), MaxBulkPoints);
        List<TrackedMetric> metrics = [];
        foreach (var id in ids.Distinct().Order(StringComparer.Ordinal))
        {
            if (!await IsReadableAsync(call, id))
                continue;

            var page = await call.Scope.Store.GetMetricHistoryAsync(
                id,
                key,
                0,
                limit - metrics.Count,
                call.Aborted
            );
            metrics.AddRange(page.Items.Select(metric => metric with { RunId = id }));
        }

        // Unlike the other routes, this one has the list even if it is empty.
        return new { Metrics = (object)metrics };
    }

    public static async Task<object?> GetSampledAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var ids = fields.Texts("run_ids") is { Count: > 0 } given
            ? given.Distinct().ToList()
            : throw fields.Missing("run_ids");
        if (ids.Count > MaxRuns)
            throw new InvalidInputException(
                $"GetMetricHistoryBulkInterval request must specify at most {MaxRuns} run_ids. It has {ids.Count}."
            );

        var key = fields.Text("metric_key");
        var count = fields.OptionalInteger("max_results") ?? MaxSampledSteps;
        if (count is < 1 or > MaxSampledSteps)
            throw new InvalidInputException(
                $"max_results must be between 1 and {MaxSampledSteps}, got {count}."
            );

        var steps = await SampleStepsAsync(call, ids, key, StepRange(fields), (int)count);
        List<TrackedMetric> metrics = [];
        foreach (var id in ids)
        {
            var points = await call.Scope.Store.GetMetricAtStepsAsync(
                id,
                key,
                steps,
                MaxBulkPoints,
                call.Aborted
            );
            metrics.AddRange(points.Select(metric => metric with { RunId = id }));
        }
        return new { metrics };
    }

    private static (long First, long Last) StepRange(MlflowFields fields) =>
        (fields.OptionalInteger("start_step"), fields.OptionalInteger("end_step")) switch
        {
            (null, null) => (long.MinValue, long.MaxValue),
            ({ } first, { } last) when first <= last => (first, last),
            ({ } first, { } last) => throw new InvalidInputException(
                $"end_step must be greater than start_step. Got start_step={first} and end_step={last}."
            ),
            _ => throw new InvalidInputException(
                "If either start step or end step are specified, both must be specified."
            ),
        };

    /// <summary>Picks evenly spaced steps among those of all runs, so that their curves line up, and adds each run's first and last step.</summary>
    private static async Task<HashSet<long>> SampleStepsAsync(
        MlflowCall call,
        List<string> ids,
        string key,
        (long First, long Last) range,
        int count
    )
    {
        HashSet<long> all = [];
        HashSet<long> sample = [];
        foreach (var id in ids)
        {
            await call.Scope.RunAsync(id);
            var steps = await call.Scope.Store.GetMetricStepsAsync(id, key, call.Aborted);
            all.UnionWith(steps.Where(IsInRange));
            sample.UnionWith(steps.Take(1).Concat(steps.TakeLast(1)).Where(IsInRange));
        }

        var sorted = all.Order().ToList();
        var picks = Math.Min(count, sorted.Count);
        sample.UnionWith(
            Enumerable.Range(0, picks).Select(i => sorted[(int)((long)i * sorted.Count / picks)])
        );
        sample.UnionWith(sorted.TakeLast(1));
        return sample;

        bool IsInRange(long step) => step >= range.First && step <= range.Last;
    }
}
