namespace OrleansMl.Core.Security;

/// <summary>A token whose signature was found good.</summary>
public sealed class VerifiedToken(ClusterTokenClaims claims, int generation)
{
    /// <summary>What it says.</summary>
    public ClusterTokenClaims Claims { get; } = claims;

    /// <summary>The token's permissions.</summary>
    public AccessGrant Grant { get; } =
        new(claims.Subject, claims.Permissions, new ModelPatterns(claims.Models), claims.Projects)
        {
            OtherIdentities = claims.OtherIdentities,
        };

    /// <summary>SHA-256 of the API key that it was issued to; null: none of the ring, or an earlier release issued it.</summary>
    internal byte[]? ApiKeyDigest { get; } =
        claims.ApiKeyDigest is { } digest ? Convert.FromHexString(digest) : null;

    /// <summary>The generation of the keys under which it was checked.</summary>
    internal int Generation { get; } = generation;
}
