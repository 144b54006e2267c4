using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Models;
using OrleansMl.Core.Retraining;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Security;
using static System.FormattableString;

namespace OrleansMl.Services.Retraining;

/// <summary>
/// Rolls the champion back if the outcomes since its promotion contradict the judge, and holds back the rows of every version that was
/// rolled back, so that the next update does not bring it back.
/// </summary>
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
    private const int MinRows = 50;
    private const double MaxPValue = 0.001;

    // Multiples of the previous champion's RMSE or log loss. Below the second, a passing change explains the loss, and the rows are sound.
    private const double RollbackLoss = 1.25;
    private const double BadRowsLoss = 2;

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
        if (await CompareAsync(cycle, stop) is var (previous, factor, finding))
        {
            var champion = cycle.Champion.Version.Id.Version;
            if (factor < BadRowsLoss)
                await Cycles.ChangeAsync(
                    cycle,
                    state =>
                        state with
                        {
                            ReviewedThrough = Math.Max(state.ReviewedThrough, champion),
                        },
                    stop
                );
            await RollBackAsync(call, model, champion, previous, finding, stop);
            rollback = Invariant($"Rolled back from version {champion} to {previous}: {finding}.");
            cycle = await Cycles.OpenAsync(cycle.Model, stop);
        }

        var rollbacks = Rollbacks.ByVersion(cycle.Snapshot, traffic);
        string? held = null;
        if (
            cycle.State.Versions.LastOrDefault(each =>
                each.Version > cycle.State.ReviewedThrough
                && rollbacks.GetValueOrDefault(each.Version)
            ) is
            { } undone
        )
        {
            var reason = new HoldReason(
                HoldReason.RolledBack,
                Invariant($"Version {undone.Version} learned them, and was rolled back.")
            );
            (cycle, held) = await heldRows.TakeAsync(
                cycle,
                cycle.LearnedThrough,
                undone.Dataset,
                reason,
                stop
            );
            cycle = await Cycles.ChangeAsync(
                cycle,
                state => state with { ReviewedThrough = undone.Version, Progress = new() },
                stop
            );
            await Cycles.PublishAlertsAsync(cycle.Model, cycle.State, stop);
        }

        return Describe(
            new { champion = cycle.Champion.Version.Id, rolledBack = rollback is not null },
            [rollback, held]
        );
    }

    /// <summary>Returns the previous champion if it predicts the rows that neither has learned far better; otherwise null.</summary>
    private async Task<(int Previous, double Factor, string Finding)?> CompareAsync(
        Cycle cycle,
        CancellationToken stop
    )
    {
        var champion = cycle.Champion.Version.Id;

        // A version that a person has chosen stays.
        if (
            cycle.Snapshot.History.FirstOrDefault(move => move.Alias == Cycles.Champion)
                is not { From: { } previous } move
            || previous > champion.Version
            || !move.By.StartsWith("work/", StringComparison.Ordinal)
            || !cycle.Snapshot.IsServable(previous)
            || cycle.State.Versions.All(each => each.Version != champion.Version)
            || await datasets.FindAsync(cycle.Dataset, version: null, stop) is not { } rows
            || rows.AddedAfter(cycle.LearnedThrough).Sum(range => range.Rows) < MinRows
        )
            return null;

        var document = new EvaluateDocument
        {
            Model = $"{champion}",
            Against = Invariant($"{champion.Name}@{previous}"),
            Dataset = $"{rows.Id}",
            Split = EvaluateDocument.NewRows,
        };
        var comparison = await versions.CompareAsync(
            await versions.FindAsync(document, Cycles.Champion, stop),
            document,
            _ => Task.CompletedTask,
            stop
        );
        if (
            comparison.Slices
                is not [{ Rows: >= MinRows, Gain: < 0, DecidingMetric: { } metric } all, ..]
            || !(all.PValue < MaxPValue || RegressionLimit.IsFarWorse(all))
        )
            return null;

        var factor = all.Metrics[metric] / all.Against[metric];
        var name = MetricCatalog.WordsOf(ComparedMetrics.FindDeciding(all)?.Name ?? metric);
        return factor >= RollbackLoss
            ? (
                previous,
                factor,
                Invariant(
                    $"its {name} on {all.Rows:N0} new rows is {all.Metrics[metric]:G3}, against {all.Against[metric]:G3}"
                )
            )
            : null;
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
