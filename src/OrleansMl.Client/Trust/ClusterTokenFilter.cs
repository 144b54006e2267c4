using Orleans;
using Orleans.Runtime;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Attaches the token to every grain call of an Orleans client.</summary>
internal sealed class ClusterTokenFilter(ClusterTokenSource tokens) : IOutgoingGrainCallFilter
{
    public async Task Invoke(IOutgoingGrainCallContext context)
    {
        // The client calls system targets while connecting, possibly before a token exists.
        if (!context.TargetId.IsSystemTarget())
            RequestContext.Set(
                GrainCallHeaders.Token,
                await tokens.GetAsync(context.Request.GetCancellationToken())
            );
        await context.Invoke();
    }
}
