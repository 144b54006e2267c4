using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Changes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Changes;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Retraining.Rows;

/// <summary>Prepares stored predictions for the champion's dataset. Versions with another label or other inputs may have made them.</summary>
internal sealed class OutcomeSorter(
    Cycles cycles,
    ColumnHistories histories,
    ColumnChanges changes,
    OutcomeDatasets datasets
)
{
    /// <summary>Returns the history of all versions that have made the predictions which were read so far.</summary>
    /// <exception cref="ConflictException">The champion has got another label, whose predictions this cycle would lose.</exception>
    public async Task<ColumnHistory> FindHistoryAsync(Cycle cycle, CancellationToken stop)
    {
        var (model, served) = await cycles.FindServedAsync(cycle.Model, stop);
        return
            served.Id == cycle.Champion.Version.Id
            || RetrainedTask.Of(served).Label == cycle.Champion.Label
            ? await histories.FindAsync(model, cycle.State.Schema, stop)
            : throw new ConflictException(
                $"{served.Id} became the champion while outcomes were collected."
            );
    }

    /// <param name="rows">The dataset.</param>
    public async Task<SortedOutcomes> SortAsync(
        Cycle cycle,
        DatasetManifest rows,
        IReadOnlyList<OutcomeRow> outcomes,
        CancellationToken stop
    )
    {
        var history = await FindHistoryAsync(cycle, stop);
        return await DedicatedThread.RunAsync(
            () =>
                new SortedOutcomes(
                    outcomes,
                    cycle,
                    history,
                    [.. rows.Schema.Select(column => column.Name)]
                ),
            stop
        );
    }

    /// <summary>Fills in the lacking inputs from the application's table. Returns whether many rows remain incomplete.</summary>
    public async Task<bool> CompleteAsync(
        Cycle cycle,
        SortedOutcomes sorted,
        CancellationToken stop
    )
    {
        var cells =
            cycle.State.Source is { } source
            && await datasets.FindAsync(source.Name, source.Version, stop) is { } table
                ? await changes.ReadCellsAsync(
                    table,
                    cycle.Policy.Key,
                    sorted.Lacking,
                    sorted.Earlier.Select(row => row.Prediction.Key).OfType<string>(),
                    stop
                )
                : TableCells.None;
        return await DedicatedThread.RunAsync(() => sorted.Complete(cells), stop)
            > ColumnChange.MaxIncomplete * (sorted.Earlier.Count + sorted.Current.Count);
    }
}
