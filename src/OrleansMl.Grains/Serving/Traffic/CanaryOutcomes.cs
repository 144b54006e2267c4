using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>Reads the outcomes by which a canary is judged.</summary>
/// <param name="state">A state with a canary.</param>
internal sealed class CanaryOutcomes(
    string model,
    ModelTrafficState state,
    QualityReader qualities,
    IFeedbackStore feedback
)
{
    private readonly CanaryPolicy _policy = state.Policy!.Canary!;
    private readonly CanaryStatus _status = state.Canary!;

    /// <summary>
    /// Reads the versions' monitored quality if one has none in this experiment when the wait ends, as the old version in a step that takes
    /// all traffic. Otherwise, returns null.
    /// </summary>
    public async Task<IReadOnlyDictionary<int, ArmQuality>?> ReadStandInAsync(
        IGrainFactory grains,
        IReadOnlyDictionary<int, ArmQuality> own,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var hasTimedOut = (now - _status.Since).TotalSeconds >= _policy.MaxWaitSeconds;
        if (
            !hasTimedOut
            || _policy.MaxQualityDrop is null
            || own.Values.Count(arm => arm.Metric is not null) > 1
        )
            return null;

        var serving = await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken);
        return await qualities.ReadRecentAsync(
            model,
            serving.Policy,
            _status,
            now,
            cancellationToken
        );
    }

    public async Task<List<StepEvidence>> ReadStepsAsync(
        bool hasGroundTruth,
        bool hasValues,
        CancellationToken cancellationToken
    )
    {
        var steps = hasGroundTruth
            ? await qualities.ReadStepsAsync(
                model,
                state.Experiment,
                _status,
                _policy.QualityMetric,
                cancellationToken
            )
            : [];
        if (!hasValues)
            return steps;

        var values = await feedback.ReadStepsAsync(model, state.Experiment, cancellationToken);
        return
        [
            .. steps,
            .. values
                .Where(step => step.Version == _status.Stable || step.Version == _status.Candidate)
                .Select(step => new StepEvidence(
                    step.Step,
                    step.Version == _status.Candidate,
                    step.Values,
                    Quality: null
                )),
        ];
    }
}
