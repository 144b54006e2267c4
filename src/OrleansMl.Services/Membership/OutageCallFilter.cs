using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>Applies a request's <see cref="OutageDeadline"/> to its grain calls.</summary>
internal sealed class OutageCallFilter : IOutgoingGrainCallFilter
{
    public Task Invoke(IOutgoingGrainCallContext context) =>
        OutageDeadline.LimitAsync(context.Invoke());
}
