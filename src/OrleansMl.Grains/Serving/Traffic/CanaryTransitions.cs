using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>Pure transitions of a canary rollout. <see cref="CanaryRules"/> decides when they are due.</summary>
internal static class CanaryTransitions
{
    private const int MaxCommands = 64;

    public static bool IsActive(CanaryStatus? canary) =>
        canary is { Phase: not (CanaryPhase.Promoted or CanaryPhase.RolledBack) };

    public static (ModelTrafficState State, string Note) Begin(
        ModelTrafficState state,
        CanaryPolicy policy,
        ModelSnapshot model,
        DateTimeOffset now
    )
    {
        int candidate;
        try
        {
            candidate = VersionReferences.Resolve(model, policy.Version).Version;
        }
        catch (NotFoundException error)
        {
            return (state, $"no canary was started: {error.Message}");
        }

        if (!model.Aliases.TryGetValue(policy.Alias, out var stable) || stable == candidate)
            return (
                state,
                $"no canary was started: alias '{policy.Alias}' {(stable == 0 ? "points to no version" : $"already points to version {stable}")}"
            );

        return (
            state with
            {
                Canary = new CanaryStatus
                {
                    Phase = CanaryPhase.Running,
                    Stable = stable,
                    Candidate = candidate,
                    Step = 0,
                    Share = policy.Steps[0],
                    Since = now,
                    Reason = "the canary started",
                },
            },
            $"version {candidate} starts as a canary against version {stable} with {policy.Steps[0]:P1} of requests"
        );
    }

    /// <summary>Translates an operator's command into a move, or rejects it if the rollout's phase does not allow it.</summary>
    public static CanaryMove ToMove(string model, ModelTrafficState state, CanaryCommand command)
    {
        if (state is not { Policy.Canary: { } policy, Canary: { } status } || !IsActive(status))
            throw new ConflictException(ExplainNoActiveCanary(model, state));
        if (command.Action != CanaryAction.RollBack && status.Phase != CanaryPhase.Running)
            throw new ConflictException(
                $"The canary of model '{model}' has finished all its rollout steps. The only action still available is a rollback."
            );

        return command.Action switch
        {
            CanaryAction.Advance => status.Step + 1 < policy.Steps.Count
                ? CanaryMove.Advance
                : CanaryMove.Promote,
            CanaryAction.Promote => CanaryMove.Promote,
            CanaryAction.RollBack => CanaryMove.RollBack,
            _ => throw new InvalidInputException(
                $"action: expected advance, promote or rollBack, got {command.Action}."
            ),
        };
    }

    /// <summary>Returns the state after a move, and the kind under which the decision is recorded.</summary>
    public static (ModelTrafficState State, string Kind) Apply(
        ModelTrafficState state,
        CanaryMove move,
        string reason,
        string? commandId,
        DateTimeOffset now
    )
    {
        var policy = state.Policy!.Canary!;
        var status = state.Canary!;
        var stable = ExperimentAnalysis.Arm(state.StepArms, status.Stable);

        var next = status with { Since = now, Reason = reason };
        (next, var kind) = move switch
        {
            CanaryMove.Advance => (
                next with
                {
                    Step = status.Step + 1,
                    Share = policy.Steps[status.Step + 1],
                },
                "step"
            ),
            CanaryMove.Promote => (
                next with
                {
                    Phase = CanaryPhase.Promoting,
                    Step = policy.Steps.Count,
                    Share = 1,
                },
                "promoting"
            ),
            CanaryMove.Settle when status.Phase == CanaryPhase.Running => (
                next with
                {
                    Phase = CanaryPhase.Promoted,
                    Step = policy.Steps.Count,
                    Share = 1,
                },
                "promoted"
            ),
            CanaryMove.Settle => (next with { Phase = CanaryPhase.Promoted }, "settled"),
            CanaryMove.GiveWay => RolledBackWithoutAliasMove(next),
            // The alias has not moved before promotion, so there is nothing to restore.
            CanaryMove.RollBack when status.Phase == CanaryPhase.Running =>
                RolledBackWithoutAliasMove(next),
            _ => (next with { Phase = CanaryPhase.RollingBack, Share = 0 }, "rolling-back"),
        };

        var changed = state with
        {
            Canary = next,
            StepArms = [],
            Baseline = stable.Requests >= policy.MinRequests ? stable : state.Baseline,
            Commands = commandId is null
                ? state.Commands
                : [.. state.Commands.TakeLast(MaxCommands - 1), commandId],
        };
        return (changed, kind);
    }

    public static string Describe(CanaryStatus from, CanaryStatus to, string reason) =>
        $"{Describe(from)} -> {Describe(to)}: {reason}";

    private static string Describe(CanaryStatus status) =>
        $"{status.Phase} with {status.Share:P1} on version {status.Candidate}";

    private static string ExplainNoActiveCanary(string model, ModelTrafficState state) =>
        state switch
        {
            { Canary: { Phase: CanaryPhase.Promoted } promoted, Policy.Canary: { } policy } =>
                $"The canary of model '{model}' was already promoted: {promoted.Reason}. To return to version {promoted.Stable}, run 'oml model alias {model} {policy.Alias} {promoted.Stable}'.",
            { Canary: { } ended } =>
                $"The canary of model '{model}' was already rolled back: {ended.Reason}.",
            { Policy.Split.Count: > 0 } or { Policy.Bandit: not null } =>
                $"Model '{model}' uses a traffic split or a bandit, not a canary. To stop dividing its traffic, run 'oml model traffic set {model} --none'. Requests then go to the champion version. If the model has no champion, they go to the latest version.",
            _ =>
                $"Model '{model}' has no canary; set one in its serving policy. To return to an earlier version, run 'oml model alias {model} champion VERSION'.",
        };

    private static (CanaryStatus Status, string Kind) RolledBackWithoutAliasMove(
        CanaryStatus status
    ) => (status with { Phase = CanaryPhase.RolledBack, Share = 0 }, "rolled-back");
}
