using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Security;

/// <summary>
/// Attaches the silo proof to outgoing calls and strips it from calls to client objects, so that it never leaves the silos. A grain that
/// received the proof forwards it without copying.
/// </summary>
internal sealed class SiloProofFilter(ClusterKeyRing keys) : IOutgoingGrainCallFilter
{
    public Task Invoke(IOutgoingGrainCallContext context)
    {
        var shown = RequestContext.Get(GrainCallHeaders.Proof);
        if (context.TargetId.IsClient())
            return shown is null ? context.Invoke() : WithoutAsync(context);
        var proof = keys.Proof;
        return proof is null || proof.Equals(shown) ? context.Invoke() : WithAsync(context, proof);
    }

    // Separate async methods scope the RequestContext changes to the call, leaving the caller's context intact.
    private static async Task WithAsync(IOutgoingGrainCallContext context, string proof)
    {
        RequestContext.Set(GrainCallHeaders.Proof, proof);
        await context.Invoke();
    }

    public static async Task WithoutAsync(IOutgoingGrainCallContext context)
    {
        RequestContext.Remove(GrainCallHeaders.Proof);
        await context.Invoke();
    }
}
