using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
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
    private const int RecentShards = 24;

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
        var byAge = rows.Shards.ToLookup(shard => shard.SinceVersion > cycle.State.SourceCopy);
        foreach (
            var (shard, skip) in TakeLast(byAge[false], FirstRows)
                .Concat(TakeLast(byAge[true], RecentRows))
                .Where(_ => plan is not null)
        )
            history.AddRange(await datasets.ReadAsync(shard, columns, cancellationToken, skip));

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

    private static Stack<(DatasetShard Shard, long Skip)> TakeLast(
        IEnumerable<DatasetShard> shards,
        long rows
    )
    {
        Stack<(DatasetShard Shard, long Skip)> taken = [];
        foreach (var shard in shards.Reverse().Take(RecentShards).TakeWhile(_ => rows > 0))
        {
            taken.Push((shard, Math.Max(0, shard.Rows - rows)));
            rows -= shard.Rows;
        }

        return taken;
    }
}
