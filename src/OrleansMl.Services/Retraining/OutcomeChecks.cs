using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Retraining;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Retraining;

/// <summary>Checks a cycle's new rows against the earlier ones.</summary>
internal sealed class OutcomeChecks(OutcomeDatasets datasets)
{
    // The reference is the end of the first training's rows and the newest outcomes, so that its cost does not grow with the cycles.
    private const int FirstRows = 8_192;
    private const int RecentRows = 4_096;
    private const int RecentRuns = 24;

    // A change lasts once it covers this many cycles' outcomes, and at least so many rows.
    private const int LastingCycles = 3;
    private const int MinLastingRows = 512;

    /// <inheritdoc cref="OutcomeScreen.Check"/>
    public async Task<(HoldReason?[] Reasons, ScreenMemory Memory)> RunAsync(
        Cycle cycle,
        DatasetManifest rows,
        IReadOnlyList<OutcomeRow> outcomes,
        IReadOnlyList<DatasetColumn> schema,
        DatasetBatch batch,
        CancellationToken cancellationToken
    )
    {
        var plan = ProfileBuilder.Build(cycle.Champion.Version, rows, new WatchPolicy()).Sampling;
        List<DatasetColumn> columns = [.. plan?.Inputs.Select(input => input.Column) ?? []];
        List<DatasetBatch> history = [];
        var ranges = TakeLast(rows, run => run.SinceVersion <= cycle.State.SourceCopy, FirstRows)
            .Concat(TakeLast(rows, run => run.SinceVersion > cycle.State.SourceCopy, RecentRows));
        foreach (var range in ranges.Where(_ => plan is not null))
            history.AddRange(await datasets.ReadAsync(range, columns, cancellationToken));

        var added = batch with
        {
            Columns = columns.ConvertAll(column =>
                batch.Columns[OutcomeColumns.IndexOf(schema, column.Name)]
            ),
        };
        var lasting = Math.Max(
            MinLastingRows,
            LastingCycles * cycle.State.CountNeeded(cycle.Policy)
        );
        return await ScoringCalls.OffPoolAsync(
            () =>
                new OutcomeScreen(
                    cycle.Champion,
                    outcomes,
                    rows,
                    plan is null ? null : new InputScreen(plan, history, added),
                    lasting
                ).Check(cycle.State.Screen),
            cancellationToken
        );
    }

    private static Stack<ShardRange> TakeLast(
        DatasetManifest dataset,
        Func<RowRun, bool> includes,
        long maxRows
    )
    {
        var left = Math.Min(
            maxRows,
            dataset.Shards.GetRuns().Where(includes).TakeLast(RecentRuns).Sum(run => run.Rows)
        );
        Stack<ShardRange> taken = [];
        foreach (var range in dataset.Shards.GetRanges(includes).Reverse().TakeWhile(_ => left > 0))
        {
            var skipped = Math.Max(0, range.Rows - left);
            taken.Push(
                range with
                {
                    Skip = range.Skip + skipped,
                    Rows = range.Rows - skipped,
                    Position = range.Position + skipped,
                }
            );
            left -= range.Rows;
        }

        return taken;
    }
}
