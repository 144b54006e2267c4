using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>
/// Runs the canary rollout. An alias move is persisted before it is made and uses a command ID derived from the
/// experiment, so it takes effect exactly once despite failures.
/// </summary>
internal sealed partial class ModelTrafficGrain
{
    private const string CanaryActor = CanaryRules.Actor;

    private string? _uncertainty;

    public async Task<TrafficSnapshot> CommandAsync(
        CanaryCommand command,
        CancellationToken cancellationToken
    )
    {
        using var turn = await EnterAsync();
        CommandIds.Check(command.CommandId);
        await SyncPolicyAsync(cancellationToken);
        await ReadQualityAsync(cancellationToken);
        var state = _state.Current;
        if (state.Commands.Contains(command.CommandId))
            return Analysis.Snapshot();

        var move = CanaryTransitions.ToMove(Model, state, command);
        var gate = new ServingGate(await FindModelAsync(cancellationToken));
        gate.Require(command, state.Canary!, state.Experiment);
        await ApplyAsync(
            move,
            command.Reason.Length == 0 ? "requested manually" : command.Reason,
            ChangeNotes.CallerOr(command.By),
            command.CommandId,
            cancellationToken
        );
        await CompleteAliasMoveAsync(cancellationToken);
        return Analysis.Snapshot();
    }

    /// <summary>Applies the canary rules until they require no further action.</summary>
    private async Task EvaluateCanaryAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await CompleteAliasMoveAsync(cancellationToken);
            if (
                _state.Current is not { Policy.Canary: { } policy, Canary: { } status } state
                || !CanaryTransitions.IsActive(status)
            )
                return;

            var model = await FindModelAsync(cancellationToken);

            // The model may have begun to require approval after the canary started.
            if (new ServingGate(model).FindMissingApproval(status) is { } missing)
            {
                await ApplyAsync(CanaryMove.GiveWay, missing, CanaryActor, null, cancellationToken);
                return;
            }

            var stable = ExperimentAnalysis.Arm(state.StepArms, status.Stable);
            var now = time.GetUtcNow();
            await ReadQualityAsync(cancellationToken);
            var outcomes = new CanaryOutcomes(Model, state, qualities, feedback);
            var recent = await outcomes.ReadStandInAsync(
                GrainFactory,
                _quality,
                now,
                cancellationToken
            );
            var quality = recent ?? _quality;
            var verdict = CanaryRules.Evaluate(
                policy,
                status,
                new CanaryEvidence(
                    stable.Requests >= policy.MinRequests ? stable : state.Baseline ?? stable,
                    ExperimentAnalysis.Arm(state.StepArms, status.Candidate),
                    ExperimentAnalysis.Outcome(_outcomes, status.Stable),
                    ExperimentAnalysis.Outcome(_outcomes, status.Candidate),
                    model.Aliases.GetValueOrDefault(policy.Alias)
                )
                {
                    StableQuality = quality.GetValueOrDefault(status.Stable),
                    CandidateQuality = quality.GetValueOrDefault(status.Candidate),
                    Steps = await outcomes.ReadStepsAsync(
                        hasGroundTruth: recent is null && _quality.Count > 0,
                        hasValues: _outcomes.Count > 0,
                        cancellationToken
                    ),
                },
                now
            );
            _uncertainty = verdict is { Move: CanaryMove.Hold, Reason.Length: > 0 }
                ? verdict.Reason
                : null;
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
        var (changed, kind) = CanaryTransitions.Apply(
            state,
            move,
            reason,
            commandId,
            time.GetUtcNow()
        );
        var status = state.Canary!;
        var next = changed.Canary!;

        var text =
            move == CanaryMove.Advance
                ? $"version {status.Candidate} receives {next.Share:P1} of requests: {reason}"
                : $"version {status.Candidate}: {reason}";
        var detail = CanaryTransitions.Describe(status, next, reason);
        ChangeNotes.Add(detail);

        var auditEntry = commandId is null
            ? await audit.RecordRequestedAsync(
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
                audit.RecordCompletedAsync(auditEntry, CancellationToken.None),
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
        var auditEntry = await audit.RecordRequestedAsync(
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
                        IsAutomatic = !promotes && state.Decisions is [{ By: CanaryActor }, ..],
                    },
                    cancellationToken
                );

            if (promotes)
                phase = policy.WatchSeconds > 0 ? CanaryPhase.Watching : CanaryPhase.Promoted;
            else
                phase = CanaryPhase.RolledBack;
            await TryRecordAuditAsync(
                audit.RecordCompletedAsync(auditEntry, CancellationToken.None),
                auditEntry
            );
        }
        catch (ConflictException error)
        {
            // A concurrent alias move takes precedence and ends the canary.
            var aliased = (await FindModelAsync(cancellationToken)).Aliases.GetValueOrDefault(
                policy.Alias
            );
            phase = promotes && aliased == to ? CanaryPhase.Promoted : CanaryPhase.RolledBack;
            reason = $"alias '{policy.Alias}' was moved by someone else: {error.Message}";
            await TryRecordAuditAsync(
                audit.RecordRejectedAsync(auditEntry, reason, CancellationToken.None),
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

    [LoggerMessage(LogLevel.Error, "The audit log could not record the outcome of {Change}.")]
    private partial void LogUnrecorded(string change, Exception error);

    [LoggerMessage(LogLevel.Information, "Canary of model {Model}: {Kind} ({Reason})")]
    private partial void LogDecided(string model, string kind, string reason);
}
