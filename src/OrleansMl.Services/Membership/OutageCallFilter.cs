using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>Applies a request's <see cref="OutageDeadline"/> to its grain calls, and stops the calls of abandoned activations.</summary>
internal sealed class OutageCallFilter(OwnActivations activations) : IOutgoingGrainCallFilter
{
    // Orleans' own calls, such as those to the grain directory, are part of the deactivation.
    public Task Invoke(IOutgoingGrainCallContext context) =>
        activations.IsAbandoned(context.SourceContext) && !context.TargetId.IsSystemTarget()
            ? throw new UnavailableException(
                "OrleansMl is suspended on this silo. Retry the request."
            )
            {
                IsOutage = true,
            }
            : OutageDeadline.LimitAsync(context.Invoke());
}
