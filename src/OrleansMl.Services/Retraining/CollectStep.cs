using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Retraining;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Retraining;

/// <summary>
/// Turns predictions with outcomes into dataset rows, exactly once. It claims them in the database, writes the datasets, and then marks
/// them as collected. A row that was claimed before is first looked up in the datasets.
/// </summary>
internal sealed class CollectStep(
    Cycles cycles,
    IOutcomeRowStore store,
    FirstRows firstRows,
    OutcomeDatasets datasets,
    RowCorrections corrections,
    OutcomeChecks checks,
    HeldRows heldRows,
    FirstCalibration firstCalibration,
    QualityReader tasks,
    QualityJoin join,
    CycleTriggers triggers,
    TimeProvider time,
    Suppressions? suppressions = null
) : CycleStep<CycleStepDocument>(cycles, time)
{
    // Bounds the memory of a cycle that follows a long pause.
    private const int RowsAtOnce = 50_000;

    public override string Name => RetrainingFlow.Collect;

    public override IReadOnlyList<string> ResultFields => ["dataset", "rows", "held", "corrected"];

    protected override async Task<StepResult> RunAsync(
        StepCall call,
        Cycle cycle,
        CycleStepDocument document,
        CancellationToken stop
    )
    {
        (cycle, var rows, var copied) = await firstRows.PrepareAsync(cycle, stop);
        List<string?> notes = [copied];
        if (cycle.State.Accepts)
        {
            (cycle, rows, var accepted) = await heldRows.AcceptAsync(cycle, rows, stop);
            notes.Add(accepted);
        }

        cycle = await CalibrateFirstAsync(cycle, rows, stop);
        var before = QualityPolicies.MatureBefore(cycle.Policy, Time.GetUtcNow());
        await ApplyDefaultAsync(cycle, before, stop);

        var waits =
            cycle is { Champion.IsClassifier: true, Policy.DefaultOutcome: null }
            && await store.HasOnlyOneOutcomeAsync(cycle.Model, stop);
        var waiting = waits
            ? await triggers.CountAsync(cycle.Model, cycle.Policy, long.MaxValue, stop)
            : 0;
        var total = new CollectedRows();
        for (var isDone = waits; !isDone; )
        {
            // Read before the claim, so that a write of an earlier attempt causes a conflict instead of a second row.
            var held = await datasets.FindAsync(cycle.HeldDataset, version: null, stop);
            var outcomes = await store.ClaimAsync(cycle.Model, before, RowsAtOnce, stop);
            (cycle, rows, total) = await StoreAsync(
                cycle,
                rows,
                held,
                await DropErasedAsync(cycle, outcomes, stop),
                total,
                stop
            );
            await store.CompleteAsync(cycle.Model, outcomes, stop);
            isDone = outcomes.Count < RowsAtOnce;
        }

        cycle = await Cycles.ChangeAsync(
            cycle,
            state =>
                Conclude(state, cycle.Policy, total) with
                {
                    Rows = rows.Rows,
                    OneClassOutcomes = waiting,
                },
            stop
        );
        await Cycles.PublishAlertsAsync(cycle.Model, cycle.State, stop);
        triggers.Note(cycle.Model, cycle.Policy);
        return Describe(
            new
            {
                dataset = rows.Id,
                rows = total.Added,
                held = total.Held + total.SetAside,
                corrected = total.Corrected,
            },
            [.. notes, .. total.Describe()]
        );
    }

    private RetrainingState Conclude(
        RetrainingState state,
        RetrainingPolicy policy,
        CollectedRows total
    ) =>
        state with
        {
            Cycles = state.Cycles + 1,

            // An incident is over once a cycle has found only sound rows.
            HeldAlert = total is { Added: > 0, Held: 0 } ? null : state.HeldAlert,
            CorrectedAt =
                total.Corrected >= state.CountNeeded(policy) ? Time.GetUtcNow() : state.CorrectedAt,
        };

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

    private async Task ApplyDefaultAsync(Cycle cycle, DateTimeOffset before, CancellationToken stop)
    {
        if (cycle.Policy.DefaultOutcome is not { } text)
            return;

        var outcome = new GroundTruth(text, null);
        var quality = cycle.Serving.Watch!.Quality!;
        while (
            await store.ApplyDefaultAsync(
                cycle.Model,
                before,
                QualityPolicies.WaitOf(cycle.Policy),
                outcome,
                CreateContextAsync,
                stop
            ) > 0
        )
            await join.ReportAsync(cycle.Model, stop);

        async Task<JoinContext> CreateContextAsync(IEnumerable<int> versions)
        {
            var found = await tasks.FindRetrainedTasksAsync(
                cycle.Model,
                versions,
                cycle.Champion.Version.Id.Version,
                stop
            );
            var window = new QualityPeriod(
                QualityClock.Begin(quality, Time.GetUtcNow()),
                quality.WindowSeconds
            );
            return new(
                cycle.Model,
                window,
                found.ToDictionary(task => task.Key, task => task.Value.Evaluator)
            );
        }
    }

    // An erasure that is under way has yet to reach the stored predictions, and may have passed the datasets.
    private async Task<IReadOnlyList<OutcomeRow>> DropErasedAsync(
        Cycle cycle,
        IReadOnlyList<OutcomeRow> outcomes,
        CancellationToken stop
    ) =>
        suppressions is not null && await suppressions.FindAsync(cycle.Model, stop) is { } erased
            ? await ScoringCalls.OffPoolAsync(
                () =>
                    outcomes
                        .Where(row =>
                            !JsonEraser.Concerns(erased, JsonElement.Parse(row.Prediction.Inputs!))
                        )
                        .ToList(),
                stop
            )
            : outcomes;

    private async Task<(Cycle Cycle, DatasetManifest Rows, CollectedRows Total)> StoreAsync(
        Cycle cycle,
        DatasetManifest rows,
        DatasetManifest? held,
        IReadOnlyList<OutcomeRow> outcomes,
        CollectedRows total,
        CancellationToken stop
    )
    {
        (rows, held, var added, var corrected) = await corrections.ApplyAsync(
            cycle,
            rows,
            held,
            outcomes,
            stop
        );
        var outdated = added.FindAll(row => cycle.State.Schema.IsOutdated(row, cycle.Champion));
        if (outdated.Count > 0)
        {
            var (columns, earlier) = await ScoringCalls.OffPoolAsync(
                () => OutcomeBatches.Of(outdated, rows, cycle.Champion),
                stop
            );
            held = await heldRows.SetAsideAsync(cycle, held, columns, [earlier], stop);
            added = [.. added.ExceptBy(outdated.Select(row => row.Identity), row => row.Identity)];
        }

        total = total with
        {
            Corrected = total.Corrected + corrected,
            SetAside = total.SetAside + outdated.Count,
        };
        if (added.Count == 0)
            return (cycle, rows, total);

        var (schema, batch) = await ScoringCalls.OffPoolAsync(
            () => OutcomeBatches.Of(added, rows, cycle.Champion),
            stop
        );
        var (reasons, memory) = await checks.RunAsync(cycle, rows, added, schema, batch, stop);
        if (reasons.OfType<HoldReason>().ToList() is [_, ..] faults)
        {
            (cycle, var note) = await heldRows.AddAsync(
                cycle,
                held,
                schema,
                [BatchRows.Where(batch, schema, row => reasons[row] is not null)],
                faults,
                stop
            );
            total = total with { Held = total.Held + faults.Count, HoldNote = note };
        }

        List<(LoggedPrediction, GroundTruth)> sound =
        [
            .. added
                .Where((_, row) => reasons[row] is null)
                .Select(row => (row.Prediction, row.Truth!.Value)),
        ];
        if (sound.Count > 0)
            rows = await datasets.AppendAsync(
                cycle.Dataset,
                cycle.Model,
                rows,
                schema,
                [BatchRows.Where(batch, schema, row => reasons[row] is null)],
                stop
            );

        var calibration = await ScoringCalls.OffPoolAsync(
            () => cycle.State.Calibration.Add(cycle.Policy, sound, Time.GetUtcNow()),
            stop
        );
        cycle = await Cycles.ChangeAsync(
            cycle,
            state => state with { Screen = memory, Calibration = calibration },
            stop
        );
        return (cycle, rows, total with { Added = total.Added + sound.Count });
    }
}
