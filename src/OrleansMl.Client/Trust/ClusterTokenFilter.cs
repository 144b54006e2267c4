using Orleans;
using Orleans.Runtime;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Attaches the token to an Orleans client's grain calls, except those to the application's own interfaces.</summary>
internal sealed class ClusterTokenFilter(ClusterTokenSource tokens) : IOutgoingGrainCallFilter
{
    public async Task Invoke(IOutgoingGrainCallContext context)
    {
        // The client calls system targets while connecting, possibly before a token exists.
        if (!context.TargetId.IsSystemTarget() && NeedsToken(context.Request.GetInterfaceType()))
            RequestContext.Set(
                GrainCallHeaders.Token,
                await tokens.GetAsync(context.Request.GetCancellationToken())
            );
        await context.Invoke();
    }

    // Enumerations and cancellations reach OrleansMl's grains through Orleans' own interfaces.
    private static bool NeedsToken(Type grainInterface) =>
        grainInterface.FullName is { } name
        && (
            name.StartsWith("OrleansMl.", StringComparison.Ordinal)
            || name.StartsWith("Orleans.", StringComparison.Ordinal)
        );
}
