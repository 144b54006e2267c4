using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Decisions;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The step <see cref="RetrainingFlow.Review"/> of a replay. <see cref="RollbackRules"/> decides.</summary>
internal sealed class ReplayReview(
    ReplayModel model,
    ReplayShards shards,
    ReplayComparer comparer,
    ReplayReport report
)
{
    public void Run(DateTimeOffset now)
    {
        var cycle = model.Cycle;
        if (
            RollbackRules.FindComparison(cycle, model.Outcomes.Latest) is { } comparison
            && RollbackRules.Judge(comparer.Compare(comparison).Slices[0]) is { } rollback
        )
        {
            var champion = model.Champion.Number;
            var own = comparer.Compare(RollbackRules.FindOwnComparison(cycle)).Slices[0];
            model.State = RollbackRules.Apply(model.State, cycle.Champion.Version, rollback, own);
            model.MoveChampion(model.Find(cycle.Previous)!, now);
            report.Add(
                now,
                BacktestEventKind.RolledBack,
                cycle.Previous,
                Invariant($"Rolled back from version {champion}: {rollback.Finding}.")
            );
            cycle = model.Cycle;
        }

        if (
            RollbackRules.FindUndone(
                cycle,
                Rollbacks.ByVersion(cycle.Snapshot, new() { Model = model.Name, Experiment = 0 })
            ) is
            { } undone
        )
        {
            Hold(cycle.LearnedThrough, undone, now);
            model.State = RollbackRules.Conclude(model.State, undone);
        }
    }

    private void Hold(int after, CycleVersion undone, DateTimeOffset now)
    {
        var rows = model.Outcomes.Latest;
        var taken = rows with
        {
            Shards =
            [
                .. rows.Shards.Where(shard =>
                    shard.SinceVersion > after && shard.SinceVersion <= undone.Dataset
                ),
            ],
        };
        if (taken.Shards.Count == 0)
            return;

        var reason = RollbackRules.ReasonOf(undone);
        var held = shards
            .Read(taken, [OutcomeColumns.Row.Name])
            .SelectMany(batch => batch.Columns[0].Integers!)
            .Select(row => ((int)row, reason))
            .ToList();
        model.Hold(held.ConvertAll(_ => reason), now);
        report.Hold(now, held);
        model.Outcomes.Rewrite(taken.Shards.Contains, batch => batch with { Rows = 0 });
    }
}
