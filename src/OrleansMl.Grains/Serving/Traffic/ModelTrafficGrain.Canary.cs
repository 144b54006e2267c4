using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>
/// Runs the canary rollout. An alias move is persisted before it is made and uses a command ID derived from the
/// experiment, so it takes effect exactly once despite failures.
/// </summary>
internal sealed partial class ModelTrafficGrain
{
    private const string CanaryActor = "canary";

    public async Task<TrafficSnapshot> CommandAsync(
        CanaryCommand command,
        CancellationToken cancellationToken
    )
    {
        CommandIds.Check(command.CommandId);
        await SyncPolicyAsync(cancellationToken);
        var state = _state.Current;
        if (state.Commands.Contains(command.CommandId))
            return Snapshot();

        if (state is not { Policy.Canary: { } policy, Canary: { } status } || !IsActive(status))
            throw new ConflictException(ExplainNoActiveCanary(state));
        if (command.Action != CanaryAction.RollBack && status.Phase != CanaryPhase.Running)
            throw new ConflictException(
                $"The canary of model '{Model}' has finished all its rollout steps. The only action still available is a rollback."
            );

        var move = command.Action switch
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

        await ApplyAsync(
            move,
            command.Reason.Length == 0 ? "requested manually" : command.Reason,
            ChangeNotes.CallerOr(command.By),
            command.CommandId,
            cancellationToken
        );
        await CompleteAliasMoveAsync(cancellationToken);
        return Snapshot();
    }

    private string ExplainNoActiveCanary(ModelTrafficState state) =>
        state switch
        {
            { Canary: { Phase: CanaryPhase.Promoted } promoted, Policy.Canary: { } policy } =>
                $"The canary of model '{Model}' was already promoted: {promoted.Reason}. To return to version {promoted.Stable}, run 'oml model alias {Model} {policy.Alias} {promoted.Stable}'.",
            { Canary: { } ended } =>
                $"The canary of model '{Model}' was already rolled back: {ended.Reason}.",
            { Policy.Split.Count: > 0 } or { Policy.Bandit: not null } =>
                $"Model '{Model}' uses a traffic split or a bandit, not a canary. To stop dividing its traffic, run 'oml model traffic set {Model} --none'. Requests then go to the champion version. If the model has no champion, they go to the latest version.",
            _ =>
                $"Model '{Model}' has no canary; set one in its serving policy. To return to an earlier version, run 'oml model alias {Model} champion VERSION'.",
        };

    private static bool IsActive(CanaryStatus? canary) =>
        canary is { Phase: not (CanaryPhase.Promoted or CanaryPhase.RolledBack) };

    private static (ModelTrafficState State, string How) BeginCanary(
        ModelTrafficState state,
        CanaryPolicy policy,
        ModelSnapshot model,
        DateTimeOffset now
    )
    {
        int candidate;
        try
        {
            candidate = ModelRoutes.Resolve(model, policy.Version).Version;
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

    /// <summary>Applies the canary rules until they require no further action.</summary>
    private async Task EvaluateCanaryAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await CompleteAliasMoveAsync(cancellationToken);
            if (
                _state.Current is not { Policy.Canary: { } policy, Canary: { } status } state
                || !IsActive(status)
            )
                return;

            var model = await FindModelAsync(cancellationToken);
            var stable = Arm(state.StepArms, status.Stable);
            var verdict = CanaryRules.Evaluate(
                policy,
                status,
                new CanaryEvidence(
                    stable.Requests >= policy.MinRequests ? stable : state.Baseline ?? stable,
                    Arm(state.StepArms, status.Candidate),
                    Outcome(status.Stable),
                    Outcome(status.Candidate),
                    model.Aliases.GetValueOrDefault(policy.Alias)
                ),
                time.GetUtcNow()
            );
            if (verdict.Move == CanaryMove.Hold)
                return;
            await ApplyAsync(verdict.Move, verdict.Reason, CanaryActor, null, cancellationToken);
        }
    }

    private async Task ApplyAsync(
        CanaryMove move,
        string reason,
        string by,
        string? commandId,
        CancellationToken cancellationToken
    )
    {
        var state = _state.Current;
        var (policy, status) = (state.Policy!.Canary!, state.Canary!);
        var now = time.GetUtcNow();
        var stable = Arm(state.StepArms, status.Stable);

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

        var text =
            move == CanaryMove.Advance
                ? $"version {status.Candidate} receives {next.Share:P1} of requests: {reason}"
                : $"version {status.Candidate}: {reason}";
        var detail = $"{Describe(status)} -> {Describe(next)}: {reason}";
        ChangeNotes.Add(detail);

        var auditEntry = commandId is null
            ? await audit.AskAsync(
                CanaryActor,
                "model.canary",
                $"model/{Model}",
                detail,
                $"canary/{Model}/{state.Experiment}/{next.Step}/{kind}",
                cancellationToken
            )
            : null;

        await _state.CommitAsync(WithDecision(changed, kind, text, by));
        LogDecided(Model, kind, text);
        if (auditEntry is not null)
            await TryRecordAuditAsync(
                audit.DoneAsync(auditEntry, CancellationToken.None),
                auditEntry
            );
        await push.SendAsync(Model);
    }

    /// <summary>Performs the alias move that the state records as pending, if any.</summary>
    private async Task CompleteAliasMoveAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (
            state
            is not {
                Policy.Canary: { } policy,
                Canary: { Phase: CanaryPhase.Promoting or CanaryPhase.RollingBack } status
            }
        )
            return;

        var promotes = status.Phase == CanaryPhase.Promoting;
        var (from, to) = promotes
            ? (status.Stable, status.Candidate)
            : (status.Candidate, status.Stable);
        var command = $"traffic/{state.Experiment}/{(promotes ? "promote" : "roll-back")}";
        var auditEntry = await audit.AskAsync(
            CanaryActor,
            "model.alias.move",
            $"model/{Model}",
            $"{policy.Alias}: version {from} -> version {to}: {status.Reason}",
            $"model/{Model}/{command}",
            cancellationToken
        );

        CanaryPhase phase;
        var reason = status.Reason;
        try
        {
            await GrainFactory
                .GetGrain<IModelGrain>(Model)
                .MoveAliasAsync(
                    new AliasMove
                    {
                        CommandId = command,
                        Alias = policy.Alias,
                        Version = to,
                        Expected = from,
                        Reason = $"canary {(promotes ? "promoted" : "rolled back")}: {reason}",
                        By = CanaryActor,
                    },
                    cancellationToken
                );

            if (promotes)
                phase = policy.WatchSeconds > 0 ? CanaryPhase.Watching : CanaryPhase.Promoted;
            else
                phase = CanaryPhase.RolledBack;
            await TryRecordAuditAsync(
                audit.DoneAsync(auditEntry, CancellationToken.None),
                auditEntry
            );
        }
        catch (ConflictException error)
        {
            // A concurrent alias move takes precedence and ends the canary.
            phase = CanaryPhase.RolledBack;
            reason = $"alias '{policy.Alias}' was moved by someone else: {error.Message}";
            await TryRecordAuditAsync(
                audit.RefusedAsync(auditEntry, reason, CancellationToken.None),
                auditEntry
            );
        }

        var kind = phase == CanaryPhase.RolledBack ? "rolled-back" : "promoted";
        await _state.CommitAsync(
            WithDecision(
                state with
                {
                    Canary = status with
                    {
                        Phase = phase,
                        Since = time.GetUtcNow(),
                        Reason = reason,
                    },
                },
                kind,
                phase == CanaryPhase.RolledBack && promotes
                    ? reason
                    : $"alias '{policy.Alias}' moved from version {from} to {to}: {reason}",
                CanaryActor
            )
        );
        LogDecided(Model, kind, reason);
        await push.SendAsync(Model);
    }

    // An unavailable audit log must not fail a change that was already made; the entry for its request remains.
    private async Task TryRecordAuditAsync(Task recording, AuditEntry auditEntry)
    {
        try
        {
            await recording;
        }
        catch (UnavailableException error)
        {
            LogUnrecorded(auditEntry.Request, error);
        }
    }

    private static (CanaryStatus Status, string Kind) RolledBackWithoutAliasMove(
        CanaryStatus status
    ) => (status with { Phase = CanaryPhase.RolledBack, Share = 0 }, "rolled-back");

    private static string Describe(CanaryStatus status) =>
        $"{status.Phase} with {status.Share:P1} on version {status.Candidate}";

    [LoggerMessage(LogLevel.Error, "The audit log could not record the outcome of {Change}.")]
    private partial void LogUnrecorded(string change, Exception error);

    [LoggerMessage(LogLevel.Information, "Canary of model {Model}: {Kind} ({Reason})")]
    private partial void LogDecided(string model, string kind, string reason);
}
