using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Retraining.Core.Races;
using OrleansMl.Retraining.Core.Rules;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>
/// Decides what a cycle does while an application's rule serves. Its caller takes <see cref="Given"/> as the challenger, or else asks
/// <see cref="FindObstacle"/> and trains one from scratch. It then stores <see cref="Judge"/>, and promotes the challenger if that
/// <see cref="TakesOver"/>.
/// </summary>
/// <remarks>
/// A training holds out too few rows to show a small lead. So each challenger is also scored on all rows that arrive before the next one,
/// and these scores add up over the cycles.
/// </remarks>
/// <param name="rows">The latest version of the outcomes' dataset; null if it has no rows yet.</param>
public sealed class TakeoverRules(Cycle cycle, DatasetManifest? rows)
{
    private const int MinRows = 100;

    // The scores of early challengers, which had few rows, must fade.
    private const int DatasetsPerMemory = 2;

    /// <summary>Whether a person asked for the cycle.</summary>
    public bool IsRequested { get; init; }

    /// <summary>The user's own training, if it has yet to be compared with the rule; otherwise null.</summary>
    public int? Given =>
        cycle.State.Rule.FindGiven(cycle.Champion) is { } given && !(Previous?.Version >= given)
            ? given
            : null;

    /// <summary>The challenger to score on the rows after its <see cref="CycleVersion.Dataset"/>, or null.</summary>
    public CycleVersion? Previous => cycle.State.Rule.Challenger;

    /// <summary>Returns why nothing is trained, or null.</summary>
    public string? FindObstacle()
    {
        if (rows is null || rows.Rows < MinRows)
            return Invariant($"The rule serves, because a first model needs {MinRows} rows.");
        if (!TrainableLabels.Vary(cycle.Champion, rows))
            return "The rule serves, because nearly all outcomes are the same so far.";

        // The number of outcomes that starts a cycle may be far too small for a training from scratch.
        var needed = IsRequested ? 1 : cycle.State.CountNeeded(new());
        return
            Previous is { } last && rows.AddedAfter(last.Dataset).Sum(range => range.Rows) < needed
            ? Invariant(
                $"The rule serves, and the next model waits for more rows than version {last.Version} had."
            )
            : null;
    }

    /// <summary>Returns the state after a challenger's comparison.</summary>
    /// <param name="heldOut">Its predictions of the rows that its training held out.</param>
    /// <param name="later">The predictions of <see cref="Previous"/>; null if there are none.</param>
    public (RetrainingState State, string Note) Judge(
        RetrainingState state,
        CycleVersion challenger,
        ChallengeRows heldOut,
        ChallengeRows? later
    )
    {
        var task = cycle.Champion;
        var own = heldOut.AddTo(new(), new());
        var challenges =
            later is null || state.Rule.Challenger == challenger
                ? state.Rule.Challenges
                : later.AddTo(
                    state.Rule.Challenges,
                    state.Race.Rule.Known,
                    Math.Exp(-DatasetsPerMemory / (double)Math.Max(MinRows, rows!.Rows))
                );
        var onOwn = own.Describe(task, "its", Invariant($"{own.Losses.Rows:N0} held-out rows"));
        var onLater = challenges.Describe(task, "the earlier trainings'", "later outcomes");

        // The rule has replaced a model that did well on its held-out rows, so only later ones can show that the next is better.
        var finding =
            challenges.IsWon(task) && !own.IsLost(task) ? onLater
            : own.IsWon(task) && !challenges.IsLost(task) && !cycle.ServesFallback ? onOwn
            : null;
        state = state with
        {
            Rule = state.Rule with { Challenger = challenger, Challenges = challenges },
            TrainedRows = rows?.Rows ?? 0,
        };
        if (finding is null)
            return (
                state,
                Invariant(
                    $"The rule serves, because version {challenger.Version} is not clearly better: {onLater ?? onOwn ?? "too few rows can judge it"}."
                )
            );

        var takeover = new Replacement(
            ReplacementKind.Takeover,
            challenger.Version,
            task.Version.Id.Version,
            finding,
            IsProposed: cycle.IsChosenByPerson || cycle.Suspension is not null
        );
        return (
            state with
            {
                Race = state.Race with { Replacement = takeover },
            },
            Invariant($"Version {challenger.Version} beats the rule: {finding}.")
        );
    }

    /// <summary>Checks whether the state of <see cref="Judge"/> lets a challenger replace the rule.</summary>
    public static bool TakesOver(RetrainingState state, CycleVersion challenger) =>
        state.Race.Replacement is { Kind: ReplacementKind.Takeover } takeover
        && takeover.Version == challenger.Version;
}
