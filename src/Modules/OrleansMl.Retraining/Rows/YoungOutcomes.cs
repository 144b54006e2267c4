using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;

namespace OrleansMl.Retraining.Rows;

/// <summary>Writes the young predictions as a version of the open dataset. They stay uncollected, so this can be repeated at will.</summary>
internal sealed class YoungOutcomes(
    IPredictionSamples samples,
    OutcomeDatasets datasets,
    OutcomeSorter sorter,
    OutcomeChecks checks,
    ErasedOutcomes erased
)
{
    /// <param name="cycle">Its state has the delays of <paramref name="maturity"/>.</param>
    /// <param name="rows">The mature rows.</param>
    /// <returns>The version with the young predictions and its digest; no version if there is nothing to learn.</returns>
    /// <exception cref="ConflictException">An erasure began meanwhile.</exception>
    public async Task<(int? Version, long Digest)> WriteAsync(
        Cycle cycle,
        DatasetManifest rows,
        Maturity maturity,
        CancellationToken stop
    )
    {
        if (cycle.IsUpgrading || maturity.Before == DateTimeOffset.MaxValue)
            return default;

        // A model that began before this name was reserved may find a user's dataset.
        var latest = await datasets.FindAsync(cycle.OpenDataset, version: null, stop);
        if (latest is not null && latest.Source != OutcomeSource.Of(cycle.Model))
            return default;

        var stored = await samples.ReadYoungAsync(
            cycle.Model,
            maturity.Before,
            OutcomeCollection.MaxYoungRows,
            stop
        );
        var sorted = await sorter.SortAsync(cycle, rows, [.. stored.Where(IsReachable)], stop);
        var young = await erased.DropAsync(cycle.Model, sorted.Current, stop);
        if (
            young.Count == 0
            || await checks.RunAsync(
                cycle,
                rows,
                (collection, history) => collection.SelectYoung(young, history),
                stop
            )
                is not { } selected
        )
            return default;

        if (
            latest is { ErasedAt: null }
            && latest.Id.Version == cycle.State.OpenVersion
            && selected.Digest == cycle.State.Collecting.OpenDigest
            && OutcomeColumns.AreSame(latest.Schema, selected.Schema)
        )
            return (latest.Id.Version, selected.Digest);

        var written = await datasets.AppendAsync(
            cycle.OpenDataset,
            cycle.Model,
            parent: null,
            selected.Schema,
            [selected.Batch],
            stop
        );

        // Without a parent, the commit cannot notice an erasure that has just passed the dataset.
        if ((await erased.DropAsync(cycle.Model, young, stop)).Count == young.Count)
            return (written.Id.Version, selected.Digest);

        await datasets.PurgeAsync(written.Id, stop);
        throw new ConflictException(
            $"An erasure began while the dataset '{cycle.OpenDataset}' was written."
        );

        bool IsReachable(OutcomeRow row) =>
            !maturity.Unreachable.Contains(row.Prediction.At, row.Prediction.Key is null);
    }
}
