using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Flows;

namespace OrleansMl.Retraining.Triggers;

/// <summary>Tells a model's flow whether its outcomes or its topic call for a cycle.</summary>
internal sealed class DueCycles(IGrainFactory grains, CycleTriggers outcomes, TopicCycles topics)
    : ICycleSource
{
    public async Task<string?> FindDueAsync(string model, CancellationToken cancellationToken)
    {
        var serving = await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken);
        return QualityPolicies.RetrainingOf(serving.Policy) is { } policy
            ? await outcomes.FindDueAsync(model, policy, cancellationToken)
            : null;
    }

    public Task<bool> HasNewEventsAsync(string model, CancellationToken cancellationToken) =>
        topics.IsDueAsync(model, cancellationToken);
}
