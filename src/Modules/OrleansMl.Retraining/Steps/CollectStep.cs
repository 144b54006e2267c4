using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Reporting;
using OrleansMl.Retraining.Rows;
using OrleansMl.Retraining.Rules;
using OrleansMl.Retraining.Triggers;
using OrleansMl.Services.Flows;

namespace OrleansMl.Retraining.Steps;

/// <summary>
/// Turns mature predictions with outcomes into dataset rows, exactly once. It claims them in the database, writes the datasets, and then marks
/// them as collected. A row that was claimed before is first looked up in the datasets.
/// </summary>
internal sealed class CollectStep(
    Cycles cycles,
    IOutcomeRowStore store,
    FirstRows firstRows,
    DeclaredRows declared,
    LeakRemoval leaks,
    OutcomeDatasets datasets,
    ProvisionalRows provisional,
    RowCorrections corrections,
    OutcomeSorter sorter,
    OutcomeChecks checks,
    HeldRows heldRows,
    FirstCalibration firstCalibration,
    RaceScoring race,
    OutcomeScoring scoring,
    MatureOutcomes mature,
    YoungOutcomes young,
    ErasedOutcomes erased,
    CycleTriggers triggers,
    TimeProvider time
) : CycleStep<CycleStepDocument>(cycles, time)
{
    public override string Name => RetrainingFlow.Collect;

    public override StepData Data => StepData.Fetched;

    public override IReadOnlyList<string> ResultFields => ["dataset", "rows", "held", "corrected"];

    protected override async Task<StepResult> RunAsync(
        StepCall call,
        Cycle cycle,
        CycleStepDocument document,
        CancellationToken stop
    )
    {
        var champion = cycle.Champion;
        cycle = cycle with
        {
            Champion = await declared.FindTrainingAsync(champion, cycle.State, stop),
        };
        (cycle, var rows, var copied) = await (
            cycle.Champion.Version.Lineage.Dataset is null
                ? declared.PrepareAsync(cycle, stop)
                : firstRows.PrepareAsync(cycle, stop)
        );
        (cycle, rows, var leaked) = await leaks.RunAsync(cycle, rows, stop);
        cycle = cycle with { Champion = champion };
        List<string?> notes = [copied, .. leaked];
        if (cycle.State.Accepts)
        {
            (cycle, rows, var accepted) = await heldRows.AcceptAsync(cycle, rows, stop);
            notes.Add(accepted);
        }

        cycle = await CalibrateFirstAsync(cycle, rows, stop);
        var maturity = await mature.EstimateAsync(cycle, stop);
        var total = new CollectedRows { LeftOut = await mature.SettleAsync(cycle, maturity, stop) };
        for (var isDone = false; !isDone; )
        {
            var outcomes = await store.ClaimAsync(
                cycle.Model,
                maturity.Before,
                maturity.KnownBy,
                OutcomeCollection.RowsAtOnce,
                stop
            );
            var sorted = await sorter.SortAsync(
                cycle,
                rows,
                await erased.DropAsync(cycle.Model, [.. outcomes.Select(maturity.Weigh)], stop),
                stop
            );
            if (sorted.OfOtherLabels is [_, ..] others)
            {
                await store.SetAsideAsync(cycle.Model, others, stop);
                total = total with
                {
                    OfOtherLabels =
                        total.OfOtherLabels + others.Count(row => row.Truth is not null),
                };
            }

            // These come first, so that an update can learn the others alone.
            if (sorted.Earlier.Count > 0)
            {
                var isIncomplete = await sorter.CompleteAsync(cycle, sorted, stop);
                (cycle, rows, total) = await StoreAsync(cycle, rows, sorted.Earlier, total, stop);
                if (isIncomplete)
                    cycle = await Cycles.ChangeAsync(
                        cycle,
                        state =>
                            state with
                            {
                                Schema = state.Schema with { IncompleteThrough = rows.Id.Version },
                            },
                        stop
                    );
            }

            (cycle, rows, total) = await StoreAsync(cycle, rows, sorted.Current, total, stop);
            await store.CompleteAsync(cycle.Model, outcomes, stop);
            isDone = outcomes.Count < OutcomeCollection.RowsAtOnce;
        }

        var (version, digest) = await young.WriteAsync(
            cycle with
            {
                State = Conclude(cycle.State),
            },
            rows,
            maturity,
            stop
        );
        cycle = await Cycles.ChangeAsync(
            cycle,
            state =>
                Conclude(
                    state with
                    {
                        OpenVersion = version,
                        Collecting = state.Collecting with { OpenDigest = digest },
                    }
                ),
            stop
        );
        await Cycles.PublishAlertsAsync(cycle.Model, cycle.State, stop);
        triggers.NoteCycle(cycle.Model, cycle.Policy);
        return Describe(
            new
            {
                dataset = rows.Id,
                rows = total.Added,
                held = total.Held,
                corrected = total.Corrected,
            },
            [.. notes, .. total.Describe()]
        );

        RetrainingState Conclude(RetrainingState state) =>
            OutcomeCollection.Conclude(
                AmbiguousReports.Review(
                    maturity.ApplyTo(state, hasAddedRows: total.Added > 0),
                    cycle.Champion.Version.Id,
                    hasAddedRows: total.Added > 0,
                    Time.GetUtcNow()
                ),
                cycle.Policy,
                total,
                rows.Rows,
                Time.GetUtcNow()
            );
    }

    protected override async Task RecordFailureAsync(
        string model,
        Exception error,
        CancellationToken stop
    )
    {
        if (await Cycles.FindPolicyAsync(model, stop) is not { } policy)
            return;

        var (_, served) = await Cycles.FindServedAsync(model, stop);
        var failed = await store.ChangeStateAsync(
            model,
            state =>
                state with
                {
                    Collecting = FailedCollections.Record(
                        state.Collecting,
                        served.Id,
                        error.Message,
                        Time.GetUtcNow()
                    ),
                },
            stop
        );
        triggers.NoteCycle(model, policy);
        await Cycles.PublishAlertsAsync(model, failed, stop);
    }

    private async Task<Cycle> CalibrateFirstAsync(
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken stop
    )
    {
        if (
            cycle.Policy is { Interval: null, Calibrate: false }
            || cycle.State.Calibration.Find(cycle.Policy) is not null
        )
            return cycle;

        var calibration = cycle.State.Calibration.Add(
            cycle.Policy,
            await firstCalibration.ScoreAsync(cycle, rows, stop),
            Time.GetUtcNow()
        );
        return await Cycles.ChangeAsync(
            cycle,
            state => state with { Calibration = calibration },
            stop
        );
    }

    private async Task<(Cycle Cycle, DatasetManifest Rows, CollectedRows Total)> StoreAsync(
        Cycle cycle,
        DatasetManifest rows,
        IReadOnlyList<OutcomeRow> outcomes,
        CollectedRows total,
        CancellationToken stop
    )
    {
        // A write of an earlier attempt that comes after this read causes a conflict instead of a second row.
        var held = await datasets.FindAsync(cycle.HeldDataset, version: null, stop);
        (rows, outcomes) = await provisional.ReplaceAsync(cycle, rows, outcomes, stop);
        outcomes = await scoring.AddAsync(cycle, rows, outcomes, stop);
        (rows, held, var added, var corrected) = await corrections.ApplyAsync(
            cycle,
            rows,
            held,
            outcomes,
            stop
        );
        total = total with { Corrected = total.Corrected + corrected };
        if (added.Count == 0)
            return (cycle, rows, total);

        var screened = await checks.RunAsync(
            cycle,
            rows,
            (collection, history) => collection.Screen(added, history, Time.GetUtcNow()),
            stop
        );
        if (screened.Faults is [_, ..] faults)
        {
            (cycle, var note) = await heldRows.AddAsync(
                cycle,
                held,
                screened.Schema,
                [screened.SelectHeld()],
                faults,
                stop
            );
            total = total with { Held = total.Held + faults.Count, HoldNote = note };
        }

        var raced = await race.AddAsync(cycle, rows, added, screened, stop);
        var sound = added.Count - screened.Faults.Count;
        if (sound > 0)
            rows = await datasets.AppendAsync(
                cycle.Dataset,
                cycle.Model,
                rows,
                screened.Schema,
                [screened.SelectSound()],
                stop
            );

        cycle = await Cycles.ChangeAsync(
            cycle,
            state => screened.ApplyTo(state) with { Race = raced },
            stop
        );
        return (cycle, rows, total with { Added = total.Added + sound });
    }
}
