using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Rows;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Security;
using static System.FormattableString;

namespace OrleansMl.Retraining.Steps;

/// <summary>Rolls the champion back, and holds back the rows of undone versions, as <see cref="RollbackRules"/> decides.</summary>
internal sealed class ReviewStep(
    Cycles cycles,
    IGrainFactory grains,
    OutcomeDatasets datasets,
    HeldRows heldRows,
    ComparedVersions versions,
    RuleAudit audit,
    TimeProvider time
) : CycleStep<CycleStepDocument>(cycles, time)
{
    public override string Name => RetrainingFlow.Review;

    public override IReadOnlyList<string> ResultFields => ["champion", "rolledBack"];

    protected override async Task<StepResult> RunAsync(
        StepCall call,
        Cycle cycle,
        CycleStepDocument document,
        CancellationToken stop
    )
    {
        var model = grains.GetGrain<IModelGrain>(cycle.Model);
        var traffic = await grains.GetGrain<IModelTrafficGrain>(cycle.Model).GetAsync(stop);
        string? rollback = null;
        if (
            await datasets.FindAsync(cycle.Dataset, version: null, stop) is { } rows
            && RollbackRules.FindComparison(cycle, rows) is { } comparison
            && RollbackRules.Judge(await versions.CompareAllAsync(comparison, stop)) is { } found
        )
        {
            var champion = cycle.Champion.Version.Id.Version;
            var previous = cycle.Previous!.Value;
            var own = await versions.CompareAllAsync(RollbackRules.FindOwnComparison(cycle), stop);
            await Cycles.ChangeAsync(
                cycle,
                state => RollbackRules.Apply(state, cycle.Champion.Version, found, own),
                stop
            );
            await RollBackAsync(call, model, champion, previous, found.Finding, stop);
            rollback = Invariant(
                $"Rolled back from version {champion} to {previous}: {found.Finding}."
            );
            cycle = await Cycles.OpenAsync(cycle.Model, stop);
        }

        string? held = null;
        if (
            RollbackRules.FindUndone(cycle, Rollbacks.ByVersion(cycle.Snapshot, traffic)) is
            { } undone
        )
        {
            (cycle, held) = await heldRows.TakeAsync(
                cycle,
                cycle.LearnedThrough,
                undone.Dataset,
                RollbackRules.ReasonOf(undone),
                stop
            );
            cycle = await Cycles.ChangeAsync(
                cycle,
                state => RollbackRules.Conclude(state, undone),
                stop
            );
            await Cycles.PublishAlertsAsync(cycle.Model, cycle.State, stop);
        }

        return Describe(
            new { champion = cycle.Champion.Version.Id, rolledBack = rollback is not null },
            [rollback, held]
        );
    }

    private async Task RollBackAsync(
        StepCall call,
        IModelGrain model,
        int from,
        int to,
        string finding,
        CancellationToken stop
    )
    {
        var entry = await audit.RecordRequestedAsync(
            call.By,
            "model.alias.move",
            $"model/{model.GetPrimaryKeyString()}",
            Invariant($"{Cycles.Champion}: version {from} -> version {to}: {finding}"),
            $"work/{call.Id}",
            stop
        );
        try
        {
            await model.MoveAliasAsync(
                new AliasMove
                {
                    CommandId = call.Id,
                    Alias = Cycles.Champion,
                    Version = to,
                    Expected = from,
                    IsAutomatic = true,
                    Reason = $"rolled back: {finding}",
                    By = call.By,
                },
                stop
            );
        }
        catch (ConflictException error)
        {
            await audit.RecordRejectedAsync(entry, error.Message, CancellationToken.None);
            throw;
        }

        await audit.RecordCompletedAsync(entry, CancellationToken.None);
    }
}
