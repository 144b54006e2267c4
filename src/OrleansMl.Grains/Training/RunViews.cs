using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Grains.Training;

/// <summary>Describes a run to its callers, and its result to the model registry.</summary>
internal static class RunViews
{
    public static TrainingRunSnapshot Snapshot(
        TrainingRunId run,
        TrainingRunState state,
        TrainingProgress? progress,
        double elapsedSeconds,
        int? position,
        string? waitingReason
    ) =>
        new()
        {
            Id = run,
            Spec = state.Spec!,
            Phase = state.Phase,
            Attempt = state.Attempt,
            QueuePosition = state.Phase is TrainingRunPhase.Queued ? position : null,
            WaitingReason = state.Phase is TrainingRunPhase.Queued ? waitingReason : null,
            Progress = progress,
            Attempts = state.Attempts,
            Checkpoints = [.. state.Checkpoints.Select(kept => kept.Reference)],
            Evaluations = state.Evaluations,
            Version = state.Version,
            Promotion = state.Promotion,
            Error = state.Error,
            SubmittedAt = state.SubmittedAt,
            StartedAt = state.StartedAt,
            EndedAt = state.EndedAt,
            TrainingSeconds = elapsedSeconds,
            Weights = state.Weights,
            CancelRequested = state.CancelRequested,
            Notes = [.. state.ListRestartNotes(), .. state.ListOnlineNotes(), .. state.Notes],
            Online = state.ToOnlineStatus(),
            Warnings = state.Warnings,
            Diagnostics = state.Diagnostics,
        };

    public static ModelRegistration Registration(
        TrainingRunId run,
        string owner,
        TrainingRunSpec spec,
        AttemptResult result,
        DateTimeOffset submittedAt
    ) =>
        new()
        {
            CommandId = owner,
            Onnx = result.Onnx,
            Weights = result.Weights,
            Golden = result.Golden,
            Judged = result.Judged is { } judged ? judged with { AsOf = submittedAt } : null,
            Signature = result.Signature,
            Lineage = new ModelLineage
            {
                Dataset = spec.Dataset,
                OpenRows = spec.OpenRows,
                Data = spec.Data,
                Run = run,
                Attempt = result.Attempt,
                Config = spec.Config,
                DefaultsRevision = spec.DefaultsRevision,
                KeepsNumericIds = spec.KeepsNumericIds,
                Parent = spec.Start?.Version,
                Encoders = spec.Encoders?.Select(encoder => encoder.Version).Distinct().ToArray(),
                Privacy = spec.Privacy,

                // A run that an upgrade restarted may have refitted, although its submission did not plan to.
                Seen =
                    spec is { Start: null, Seen: { } seen } && result.Judged is not null
                        ? new SeenRows { Dataset = seen.Dataset }
                        : spec.Seen,
            },
            Evaluations = result.Evaluations,
            Notes = result.Notes,
            Warnings = result.Warnings,
            PromotionRules = spec.PromotionRules,
            PromotionAlias = spec.PromotionAlias,
            SkipsComparison = PromotionConfig.SkipsComparison(spec.Config),
            RowClass = spec.RowClass,
            RegisteredBy = owner,
        };
}
