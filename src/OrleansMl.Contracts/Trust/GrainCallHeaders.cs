namespace OrleansMl.Contracts.Trust;

/// <summary>The names of the headers that are sent with grain calls, in Orleans' request context.</summary>
internal static class GrainCallHeaders
{
    /// <summary>The header that carries a client's token, as returned by <c>POST /api/v1/cluster-tokens</c>.</summary>
    public const string Token = "oml.token";

    /// <summary>The header that carries the cluster secret, with which a silo authenticates to other silos. The secret is never sent to clients.</summary>
    public const string Proof = "oml.proof";
}
