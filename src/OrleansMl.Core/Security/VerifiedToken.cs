namespace OrleansMl.Core.Security;

/// <summary>A token with a verified signature.</summary>
public sealed class VerifiedToken(ClusterTokenClaims claims, int generation)
{
    public ClusterTokenClaims Claims { get; } = claims;

    /// <summary>The token's permissions.</summary>
    public AccessGrant Grant { get; } =
        new(claims.Subject, claims.Permissions, new ModelPatterns(claims.Models), claims.Projects)
        {
            OtherIdentities = claims.OtherIdentities,
        };

    /// <summary>The SHA-256 of the API key that the token was issued to. Null if that key is not in the ring.</summary>
    internal byte[]? ApiKeyDigest { get; } =
        claims.ApiKeyDigest is { } digest ? Convert.FromHexString(digest) : null;

    /// <summary>The key generation under which the token was verified.</summary>
    internal int Generation { get; } = generation;
}
