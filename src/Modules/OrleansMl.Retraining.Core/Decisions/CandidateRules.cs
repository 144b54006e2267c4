using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Retraining.Core.Races;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>
/// Decides what a cycle hands to its flow's promotion. That only rejects a version which is clearly worse than the champion, so some cases
/// need a comparison first: the champion has lost the race, it is a fallback or imported, or the update has hardly any rows to be judged on.
/// </summary>
/// <param name="candidate">The version that the cycle has trained.</param>
public sealed class CandidateRules(UpdateRules update, ModelVersionId candidate)
{
    private const int MinJudgedRows = 10;

    // One-sided. A wrong verdict only delays a recovery, or lets a version of about the same quality serve.
    private const double Confidence = 0.9;

    // Held-out rows can favor a training that then loses when it serves. If that has just happened, the next needs a margin.
    private const double RepeatedLossRatio = 0.9;

    private readonly Cycle _cycle = update.Cycle;
    private readonly Race _race = new(update.Cycle);

    private bool IsRepeating =>
        _race.State.Promoted?.Kind is ReplacementKind.Training
        && Math.Max(_race.State.AgainstConstant.Rows, _race.State.AgainstFirst.Rows)
            < 2 * _race.Memory;

    // A fallback that has learned erased rows yields to any version that passes the promotion.
    private bool IsChallenge => _cycle.ServesFallback && !update.HasErasedRows;

    /// <summary>Returns the comparison whose result <see cref="Judge"/> needs; null if the candidate is handed over as it is.</summary>
    public EvaluateDocument? FindComparison()
    {
        var heldOut = new EvaluateDocument
        {
            Model = $"{candidate}",
            Against = $"{_cycle.Champion.Version.Id}",
            Dataset = $"{update.Rows.Id}",
        };
        if (update.Defeats.Any(defeat => defeat.Winner is ReplacementKind.FirstVersion))
            return heldOut with { Against = Invariant($"{_cycle.Model}@{_race.State.First}") };
        if (update.Defeats is [_, ..] || IsChallenge || _cycle.Champion.IsImported)
            return heldOut;

        // A few new rows cannot judge it, but the earlier ones, which both versions have learned, show whether it has ruined the model.
        return update is { HasFewRows: true, Continues: true }
            ? heldOut with
            {
                Split = "validation",
            }
            : null;
    }

    /// <param name="all">The result of <see cref="FindComparison"/>.</param>
    public CandidateVerdict Judge(SliceScore all)
    {
        var champion = _cycle.Champion.Version.Id;
        if (update.Defeats is [var best, ..])
            return all.Rows < MinJudgedRows
                ? new($"Too few rows can judge {candidate} as a replacement for {champion}.")
                : new(
                    Replacement: update.Defeats.All(defeat => Beats(all, defeat.Winner))
                        ? ReplacementKind.Training
                        : best.Winner
                );

        if (_cycle.Champion.IsImported)
            return ImportedChampions.FindObjection(champion, all) is { } objection
                ? new($"{candidate} is not promoted, because {objection}.")
                : new();

        if (IsChallenge)
            return all.Rows >= MinJudgedRows && LossComparison.Of(all).IsBetter(Confidence)
                ? new()
                : new($"{champion} stays, because {candidate} is not clearly better.");

        return RollbackRules.Judge(all) is null && !RegressionLimit.IsFarWorse(all)
            ? new()
            : new(
                $"The new rows wait for more, because they made {candidate} far worse than {champion} on the earlier ones."
            );
    }

    /// <summary>Returns the fallback of this kind that an earlier cycle created for the same champion, and that may await approval; or null.</summary>
    public CycleVersion? FindFallback(ReplacementKind kind) =>
        _race.State.Replacement is { } earlier
        && earlier.Kind == kind
        && earlier.Champion == _cycle.Champion.Version.Id.Version
        && _race.State.Promoted != earlier
        && _cycle.Snapshot.IsServable(earlier.Version)
            ? _cycle.State.Versions.FirstOrDefault(each => each.Version == earlier.Version)
            : null;

    /// <summary>Returns the state with the replacement, which the promotion reads, and with its alert.</summary>
    public RetrainingState Replace(
        RetrainingState state,
        ReplacementKind kind,
        CycleVersion version,
        DateTimeOffset now
    )
    {
        var replacement = new Replacement(
            kind,
            version.Version,
            _cycle.Champion.Version.Id.Version,
            update.Defeats[0].Finding,
            IsProposed: _cycle.IsChosenByPerson || _cycle.Suspension is not null
        );
        state = UpdateRules.Record(
            state,
            version with
            {
                IsFallback = kind is not ReplacementKind.Training,
            }
        ) with
        {
            Race = state.Race with { Replacement = replacement },
        };
        return state with { Race = RaceAlerts.Review(_cycle with { State = state }, now) };
    }

    private bool Beats(SliceScore all, ReplacementKind rival) =>
        rival is not ReplacementKind.Rule
        && all.DecidingMetric is { } metric
        && (rival is ReplacementKind.Constant ? all.Baseline : all.Against).TryGetValue(
            metric,
            out var other
        )
        && all.Metrics[metric] < (IsRepeating ? RepeatedLossRatio : 1) * other;
}
