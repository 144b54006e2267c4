using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Core.Operations;

namespace OrleansMl.Grains.Training;

/// <summary>The transitions and views of a run's state that only online learning has.</summary>
internal static class OnlineRunStates
{
    /// <summary>Returns whether the current attempt still has the weights of an earlier start version.</summary>
    public static bool HasOutdatedAttempt(this TrainingRunState state) =>
        state.Attempt < state.Online?.FirstAttempt;

    public static TrainingRunState ContinueWith(
        this TrainingRunState state,
        TrainingRunSpec spec
    ) =>
        state with
        {
            Spec = spec,
            Checkpoints = [],
            Dropped =
            [
                .. state.Dropped,
                .. state.Checkpoints.Select(kept => kept.Reference.Artifact),
            ],
        };

    /// <summary>Guards an online run's registration against changes that the run has not seen.</summary>
    /// <param name="step">The events consumed before an intermediate version; null for the run's result.</param>
    public static ModelRegistration Guard(
        this TrainingRunState state,
        ModelRegistration registration,
        long? step
    )
    {
        // After a crash, the same step can recur with another start version.
        var start = state.Online is { FirstAttempt: > 0 and var first } ? $"-{first}" : "";
        return registration with
        {
            CommandId = step is null
                ? registration.CommandId
                : $"{registration.CommandId}/{step}{start}",
            Guard = state.Online is { } online
                ? new()
                {
                    Expected = online.Seen,
                    MovesChampion = online.MovesChampion,
                    KeepsVersion = step is null,
                }
                : null,
        };
    }

    public static TrainingRunState AfterPublishing(
        this TrainingRunState state,
        ModelVersionSnapshot version,
        AttemptResult result
    ) =>
        state with
        {
            Version = version.Id,
            Promotion = version.Promotion,
            Evaluations = result.Evaluations,
            Warnings = result.Warnings,
            Online = state.Online?.AfterRegistration(version, state.Spec!.PromotionAlias),
        };

    public static OnlineStatus? ToOnlineStatus(this TrainingRunState state) =>
        state.Online is { } online
            ? new()
            {
                Base = state.Spec!.Start?.Version,
                PausedReason = state.Course.IsEnded
                    ? null
                    : online.PausedReason ?? online.EventProblem,
                SkippedEvents = online.OutdatedEvents + online.IncompleteEvents,
            }
            : null;

    public static IEnumerable<string> ListOnlineNotes(this TrainingRunState state)
    {
        if (state.Online is not { } online)
            yield break;

        if (state.ToOnlineStatus()?.PausedReason is { } reason)
            yield return $"Warning: online learning is paused. {reason}";
        if (state.Spec is { EventsBefore: { } before, Start.Version: var start })
            yield return $"After {Plurals.Count(before, "event")}, the run continued from {start}, which had replaced the served version.";
        if (online.OutdatedEvents > 0)
            yield return $"Skipped as older than that retraining or rollback: {Plurals.Count(online.OutdatedEvents, "event")}.";
        if (online.IncompleteEvents > 0)
            yield return $"Skipped for lack of a column that is new in that version: {Plurals.Count(online.IncompleteEvents, "event")}.";
    }
}
