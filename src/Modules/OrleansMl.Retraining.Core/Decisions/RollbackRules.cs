using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>Decides whether a cycle returns to the previous champion, and whether the rows of an undone version are held back.</summary>
public static class RollbackRules
{
    private const int MinRows = 50;
    private const double MaxPValue = 0.001;

    // Multiples of the other version's loss. Below the second, a passing change explains the loss, and the rows are sound.
    private const double RollbackLoss = 1.25;
    private const double BadRowsLoss = 2;

    /// <summary>Returns the comparison of the champion with its predecessor on the rows that neither has learned; null if the champion stays anyway.</summary>
    public static EvaluateDocument? FindComparison(Cycle cycle, DatasetManifest rows)
    {
        var champion = cycle.Champion.Version.Id;
        return
            cycle.Previous is { } previous
            && previous < champion.Version
            && cycle.Snapshot.IsServable(previous)
            // The race compares a model with the rule, by the costs of their decisions.
            && !cycle.State.Rule.Versions.Contains(previous)
            && !cycle.Champion.IsRule
            && cycle is { Own.IsFallback: false, IsChosenByPerson: false }
            && !AimsAtYoungRows(cycle)
            && rows.AddedAfter(cycle.LearnedThrough).Sum(range => range.Rows) >= MinRows
            ? new()
            {
                Model = $"{champion}",
                Against = $"{new ModelVersionId(champion.Name, previous)}",
                Dataset = $"{rows.Id}",
                Split = EvaluateDocument.NewRows,
            }
            : null;
    }

    /// <summary>Returns the rollback that a comparison calls for, or null.</summary>
    public static Rollback? Judge(SliceScore all)
    {
        if (
            all is not { Gain: < 0, DecidingMetric: { } metric }
            || FindFactor(all) is not { } factor
        )
            return null;

        var name = MetricCatalog.WordsOf(ComparedMetrics.FindDeciding(all)?.Name ?? metric);
        return new(
            factor,
            Invariant(
                $"its {name} on {all.Rows:N0} new rows is {all.Metrics[metric]:G3}, against {all.Against[metric]:G3}"
            )
        );
    }

    /// <summary>Returns the comparison of the same versions on the rows that the champion's update held out, for <see cref="Apply"/>.</summary>
    public static EvaluateDocument FindOwnComparison(Cycle cycle) =>
        new()
        {
            Model = $"{cycle.Champion.Version.Id}",
            Against = Invariant($"{cycle.Model}@{cycle.Previous}"),
            Dataset = $"{cycle.Champion.Version.Lineage.Dataset}",
        };

    /// <summary>
    /// Returns the state to store before the alias moves back. A bad version does not show that its rows are bad: it may have overfitted,
    /// or a rare class may have come in a cluster. They are held only if they contradict both the earlier and the later rows, so that the
    /// version was far better than its predecessor on them, and is far worse now. If labels were corrected since, the rows may be right by now.
    /// </summary>
    /// <param name="own">The result of <see cref="FindOwnComparison"/>.</param>
    public static RetrainingState Apply(
        RetrainingState state,
        ModelVersionSnapshot champion,
        Rollback rollback,
        SliceScore own
    ) =>
        rollback.Factor >= BadRowsLoss
        && own.Gain > 0
        && FindFactor(own) >= BadRowsLoss
        && !(state.CorrectedAt > champion.CreatedAt)
            ? state
            : state with
            {
                ReviewedThrough = Math.Max(state.ReviewedThrough, champion.Id.Version),
            };

    /// <summary>Returns the version whose rows are held, from <see cref="Cycle.LearnedThrough"/> on; null if there is none.</summary>
    /// <param name="rollbacks">Whether each version that has served was rolled back since.</param>
    public static CycleVersion? FindUndone(Cycle cycle, IReadOnlyDictionary<int, bool> rollbacks) =>
        cycle.State.Versions.LastOrDefault(each =>
            each.Version > cycle.State.ReviewedThrough
            && !each.IsFallback
            && rollbacks.GetValueOrDefault(each.Version)
        );

    public static HoldReason ReasonOf(CycleVersion undone) =>
        new(
            HoldReason.RolledBack,
            Invariant($"Version {undone.Version} learned them, and was rolled back.")
        );

    /// <summary>Returns the state once the rows of an undone version are held.</summary>
    public static RetrainingState Conclude(RetrainingState state, CycleVersion undone) =>
        state with
        {
            ReviewedThrough = undone.Version,
            Progress = new(),
        };

    /// <summary>After a shift, such a champion fits the mature rows worse than its predecessor does, because they are from before it.</summary>
    private static bool AimsAtYoungRows(Cycle cycle) =>
        cycle.Champion.Version is { Lineage.OpenRows: not null } champion
        && cycle.State.Delays?.MatureBefore < champion.CreatedAt;

    /// <summary>Returns the higher of two losses as a multiple of the lower; null unless they differ greatly, and not by chance.</summary>
    private static double? FindFactor(SliceScore all)
    {
        if (all is not { Gain: { } gain, DecidingMetric: { } metric })
            return null;

        var isEvident =
            all.PValue < MaxPValue
            && (
                ComparedMetrics.FindDeciding(all) != CommonMetrics.LogLoss
                || all.Rows * Math.Abs(gain) > RaceTally.MinLogLikelihoodRatio
            );
        var ratio = all.Metrics[metric] / all.Against[metric];
        var factor = Math.Max(ratio, 1 / ratio);
        return isEvident && factor >= RollbackLoss && (gain > 0 || all.Rows >= MinRows)
            ? factor
            : null;
    }
}
