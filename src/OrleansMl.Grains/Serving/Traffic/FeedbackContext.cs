using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>A model's policy and experiment at one moment, with which outcomes are stored outside the grain's turns.</summary>
internal sealed record FeedbackContext(
    string Model,
    ServingPolicy Serving,
    TrafficPolicy Traffic,
    ModelTrafficState State,
    ModelSnapshot Versions,
    IFeedbackStore Feedback
)
{
    public Task ForgetExpiredAsync(DateTimeOffset now, CancellationToken cancellationToken) =>
        Feedback.ForgetAsync(
            Model,
            now - QualityPolicies.FeedbackPeriodOf(Serving),
            cancellationToken
        );

    public async Task<FeedbackResult> StoreAsync(
        IReadOnlyList<OutcomeReport> outcomes,
        QualityJoin join,
        OutcomeRows rows,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        // Stopping continuous training must not break an application that reports by key.
        var retraining = Serving.Retraining;
        var history = await join.FindHistoryAsync(Versions, Serving, cancellationToken);
        (outcomes, var ambiguous) = await rows.ResolveKeysAsync(
            Model,
            Enumerable.Sequence(Versions.LatestVersion, 0, -1).FirstOrDefault(Versions.HasVersion),
            retraining,
            history,
            outcomes,
            cancellationToken
        );
        var valid = FeedbackRules.Check(
            outcomes,
            Traffic,
            State.Experiment,
            Versions.LatestVersion,
            time.GetUtcNow(),
            CanaryTransitions.IsActive(State.Canary) ? State.Canary!.Step : null,
            QualityPolicies.FeedbackPeriodOf(Serving),
            QualityPolicies.GroundTruthPeriodOf(Serving)
        );
        var (entries, groundTruth, late) = valid;

        var quality = await join.JoinAsync(
            Model,
            Serving,
            State.Canary,
            groundTruth,
            isRequired: outcomes.Any(outcome => outcome.Value is null),
            Versions.LatestVersion,
            history,
            cancellationToken
        );
        if (valid.UnknownKeys > 0)
            quality = (quality ?? new()) with
            {
                Unknown = (quality?.Unknown ?? 0) + valid.UnknownKeys,
            };
        ambiguous = Math.Min(ambiguous, quality?.Repeated ?? 0);
        if (ambiguous > 0)
            quality = quality! with
            {
                Ambiguous = ambiguous,
                Warning = quality.Warning
                    ?? $"Some reports count as repeated, although their key has been predicted again. {AmbiguousReports.Advice}",
            };
        if (retraining is { IsStopped: false })
            await rows.CountAsync(
                Model,
                late + (quality?.Unknown ?? 0),
                ambiguous,
                quality?.Mismatched ?? 0,
                cancellationToken
            );

        var counted =
            entries.Count == 0 ? 0 : await Feedback.RecordAsync(Model, entries, cancellationToken);
        List<FeedbackEntry> corrections = [.. entries.Where(entry => entry.IsCorrection)];
        var corrected =
            corrections.Count == 0
                ? 0
                : await Feedback.CorrectAsync(Model, corrections, cancellationToken);
        return new FeedbackResult
        {
            Counted = counted,
            Repeated = entries.Count - counted - corrected,
            Corrected = corrected,
            Late = late,
            Quality = quality,
        };
    }
}
