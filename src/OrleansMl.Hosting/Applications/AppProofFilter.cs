using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Security;

namespace OrleansMl.Hosting.Applications;

/// <summary>Proves to OrleansMl's grains that a call comes from a silo. The application's grains never receive the proof.</summary>
internal sealed class AppProofFilter(OwnAssemblies own, ClusterKeyRing keys)
    : IOutgoingGrainCallFilter
{
    private readonly SiloProofFilter _proof = new(keys);

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (PrefixedGrainTypes.IsOurs(context, own))
            return AppTraces.IsTracing || (IsFromAppGrain(context) && CallerHeaders.ArePresent)
                ? InvokeWithHeadersAsync(context)
                : _proof.Invoke(context);

        return RequestContext.Get(GrainCallHeaders.Proof) is null
            ? context.Invoke()
            : SiloProofFilter.WithoutAsync(context);
    }

    private static bool IsFromAppGrain(IOutgoingGrainCallContext context) =>
        context.SourceId is { } source
        && !source.IsClient()
        && !source.IsSystemTarget()
        && !GrainTypeNames.HasPrefix(source.Type);

    private async Task InvokeWithHeadersAsync(IOutgoingGrainCallContext context)
    {
        // OnActivateAsync receives a client's request context before any incoming filter runs.
        if (IsFromAppGrain(context))
            CallerHeaders.Remove();
        if (AppTraces.IsTracing)
            AppTraces.Send();

        await _proof.Invoke(context);
    }
}
