using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>
/// Applies a request's <see cref="OutageDeadline"/> to its grain calls, tracks them, repeats those that reached a duplicate activation,
/// and stops the calls of abandoned activations.
/// </summary>
internal sealed class OutageCallFilter(OwnActivations activations, SlowCalls calls)
    : IOutgoingGrainCallFilter
{
    public Task Invoke(IOutgoingGrainCallContext context)
    {
        // Orleans' own calls, such as those to the grain directory, are part of the deactivation.
        if (activations.IsAbandoned(context.SourceContext) && !context.TargetId.IsSystemTarget())
            throw new UnavailableException(
                "OrleansMl is suspended on this silo. Retry the request."
            )
            {
                IsOutage = true,
            };

        // A request may be waiting for any call of a grain. Background services are left out, because they use long polls.
        var call = InvokeAsync(context);
        if (context.SourceContext is not null || OutageDeadline.Current is not null)
            calls.Track(call);
        return OutageDeadline.LimitAsync(call);
    }

    private static async Task InvokeAsync(IOutgoingGrainCallContext context)
    {
        try
        {
            await context.Invoke();
        }
        catch (UnavailableException error)
            when (DuplicateActivations.IsRejectionBy(context.TargetId, error))
        {
            // The duplicate is deactivating, so Orleans forwards this call to its successor.
            await context.Invoke();
        }
    }
}
