using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>
/// Issues and verifies Orleans client tokens: <c>omlt_</c>, JSON claims, <c>.</c> and an ES256 signature. A token cannot choose its algorithm.
/// Verified tokens are cached, so a call costs one lookup, but expiry and revocation are checked every time. Thread-safe.
/// </summary>
public sealed class ClusterTokens(
    ClusterKeyRing keys,
    KeyRing apiKeys,
    TimeProvider time,
    IOptions<ClusterTokenOptions> options
)
{
    /// <summary>The shortest lifetime that may be requested, in seconds.</summary>
    public const double MinLifetimeSeconds = 30;

    private const string Prefix = "omlt_";

    // Domain separation prefix, so that these keys' signatures for other purposes are not valid tokens.
    private const string Purpose = "oml-cluster-token-1.";

    // A hundred model patterns of a hundred characters fit.
    private const int MaxLength = 24_000;
    private readonly ConcurrentDictionary<string, VerifiedToken> _good = new();

    /// <summary>Signs a token. <see cref="ClusterTokenClaims.Key"/> and the times are set here.</summary>
    /// <param name="lifetime">The maximum lifetime.</param>
    /// <param name="until">The underlying credential's expiry, which caps the token's. Null if none is known.</param>
    /// <exception cref="UnavailableException">The keys were not read yet.</exception>
    public (string Token, ClusterTokenClaims Claims) Issue(
        ClusterTokenClaims claims,
        TimeSpan lifetime,
        DateTimeOffset? until = null
    )
    {
        ArgumentNullException.ThrowIfNull(claims);
        var key = keys.Active
            ?? throw new UnavailableException(
                "This silo has not loaded the cluster's keys yet; retry, or use another silo."
            );
        var now = time.GetUtcNow();
        var end = now + lifetime;
        claims = claims with
        {
            Key = key.Id,
            IssuedMs = now.ToUnixTimeMilliseconds(),
            ExpiresMs = (until < end ? until.Value : end).ToUnixTimeMilliseconds(),
        };
        var body = Base64Url.EncodeToString(
            JsonSerializer.SerializeToUtf8Bytes(claims, ContractsJson.Options)
        );
        var signature = Base64Url.EncodeToString(key.Sign(Signed(body)));
        return ($"{Prefix}{body}.{signature}", claims);
    }

    /// <summary>Verifies a token and returns its claims.</summary>
    /// <param name="cluster">The expected cluster.</param>
    /// <exception cref="AccessRefusedException">The token is foreign, altered or expired, or its API key was revoked, rotated or has expired. The message says which.</exception>
    /// <exception cref="UnavailableException">The token was issued to an API key, and this silo cannot read the keys.</exception>
    public VerifiedToken Verify(string token, string cluster)
    {
        ArgumentNullException.ThrowIfNull(token);
        var generation = keys.Generation;
        if (!_good.TryGetValue(token, out var good) || good.Generation != generation)
        {
            good = new VerifiedToken(Check(token, cluster), generation);
            if (_good.Count >= options.Value.CachedTokens)
                _good.Clear();
            _good[token] = good;
        }
        var claims = good.Claims;
        var skew = options.Value.ClockSkewSeconds * 1000;
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        if (now >= claims.ExpiresMs + skew)
        {
            _good.TryRemove(token, out _);
            throw new AccessRefusedException(
                $"The token of '{claims.Subject}' expired at {DateTimeOffset.FromUnixTimeMilliseconds(claims.ExpiresMs):O}. Request a new one with POST /api/v1/cluster-tokens."
            );
        }
        if (now < claims.IssuedMs - skew)
            throw new AccessRefusedException(
                $"The token of '{claims.Subject}' is not valid until {DateTimeOffset.FromUnixTimeMilliseconds(claims.IssuedMs):O}. Check that the silos' clocks are synchronized."
            );
        if (claims.ApiKey is { } apiKey)
            RequireKey(good, apiKey);
        return good;
    }

    private void RequireKey(VerifiedToken token, string id)
    {
        var subject = token.Claims.Subject;
        if (apiKeys.IsRevoked(id))
            throw new AccessRefusedException(
                $"The token is no longer valid, because its API key '{subject}' ({id}) was revoked."
            );
        // A newly started silo loads the API keys shortly; until then the signature suffices.
        if (apiKeys.IsOutOfDate)
            throw Unknown(token, id);
        if (apiKeys.Revision < 0 || token.ApiKeyDigest is not { } digest)
            return;
        var entry = apiKeys.Find(digest);
        var issued = DateTimeOffset.FromUnixTimeMilliseconds(token.Claims.IssuedMs);
        // A secret newer than this silo's copy of the keys may be valid.
        if (entry is null && time.GetUtcNow() - apiKeys.Age < issued)
            throw Unknown(token, id);
        if (entry is null || entry.Until <= time.GetUtcNow())
            throw new AccessRefusedException(
                $"The token was issued to the API key '{subject}' ({id}), but that key's secret was replaced or has expired. Request a new token with the new secret."
            );
    }

    private static UnavailableException Unknown(VerifiedToken token, string id) =>
        new(
            $"This silo cannot verify the token's API key '{token.Claims.Subject}' ({id}), because the silo's list of keys is out of date; retry, or use another silo."
        );

    private ClusterTokenClaims Check(string token, string cluster)
    {
        var dot = token.LastIndexOf('.');
        if (
            token.Length > MaxLength
            || !token.StartsWith(Prefix, StringComparison.Ordinal)
            || dot < Prefix.Length
        )
            throw new AccessRefusedException(
                "The token was not issued by this cluster. Request one with POST /api/v1/cluster-tokens."
            );
        var body = token[Prefix.Length..dot];
        ClusterTokenClaims? claims;
        byte[] signature;
        try
        {
            signature = Base64Url.DecodeFromChars(token.AsSpan(dot + 1));
            claims = JsonSerializer.Deserialize<ClusterTokenClaims>(
                Base64Url.DecodeFromChars(body),
                ContractsJson.Options
            );
        }
        catch (Exception error) when (error is FormatException or JsonException)
        {
            throw new AccessRefusedException("The token is malformed.", error);
        }
        if (claims is null)
            throw new AccessRefusedException("The token is malformed.");
        var key = keys.Find(claims.Key)
            ?? throw new AccessRefusedException(
                "The token's signing key is no longer in use in this cluster. Request a new token with POST /api/v1/cluster-tokens."
            );
        if (!key.Verify(Signed(body), signature))
            throw new AccessRefusedException("The token's signature is invalid.");
        return claims.Cluster == cluster
            ? claims
            : throw new AccessRefusedException(
                $"The token is for the cluster '{claims.Cluster}', but this cluster is '{cluster}'."
            );
    }

    private static byte[] Signed(string body) => Encoding.ASCII.GetBytes(Purpose + body);
}
