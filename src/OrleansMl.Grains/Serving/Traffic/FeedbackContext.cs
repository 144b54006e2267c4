using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>A model's policy and experiment at one moment, with which outcomes are stored outside the grain's turns.</summary>
internal sealed record FeedbackContext(
    string Model,
    ServingPolicy Serving,
    TrafficPolicy Traffic,
    ModelTrafficState State,
    int LatestVersion,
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
        outcomes = await rows.ResolveKeysAsync(Model, retraining, outcomes, cancellationToken);
        var valid = FeedbackRules.Check(
            outcomes,
            Traffic,
            State.Experiment,
            LatestVersion,
            time.GetUtcNow(),
            CanaryTransitions.IsActive(State.Canary) ? State.Canary!.Step : null,
            QualityPolicies.FeedbackPeriodOf(Serving)
        );
        var (entries, groundTruth, late) = valid;

        var quality = await join.JoinAsync(
            Model,
            Serving,
            State.Canary,
            groundTruth,
            isRequired: outcomes.Any(outcome => outcome.Value is null),
            LatestVersion,
            cancellationToken
        );
        if (valid.UnknownKeys > 0)
            quality = (quality ?? new()) with
            {
                Unknown = (quality?.Unknown ?? 0) + valid.UnknownKeys,
            };
        if (
            retraining is { IsStopped: false }
            && late + (quality?.Unknown ?? 0) is > 0 and var lost
        )
            await rows.CountUnknownAsync(Model, lost, cancellationToken);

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
