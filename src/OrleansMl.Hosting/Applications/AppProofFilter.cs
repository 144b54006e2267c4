using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Security;

namespace OrleansMl.Hosting.Applications;

/// <summary>Proves to OrleansMl's grains that a call comes from a silo. The application's grains never receive the proof.</summary>
internal sealed class AppProofFilter(ClusterKeyRing keys) : IOutgoingGrainCallFilter
{
    private readonly SiloProofFilter _proof = new(keys);

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (PrefixedGrainTypes.IsOurs(context))
            return _proof.Invoke(context);

        return RequestContext.Get(GrainCallHeaders.Proof) is null
            ? context.Invoke()
            : SiloProofFilter.WithoutAsync(context);
    }
}
