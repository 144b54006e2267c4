using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using OrleansMl.Contracts;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Limits;

namespace OrleansMl.Gateway.Security.Jwt;

/// <summary>
/// Authenticates tokens from configured issuers. Valid tokens are cached by digest until they expire or their issuer's keys change, so most
/// requests cost one lookup. Thread-safe.
/// </summary>
internal sealed class JwtAuthenticator : IDisposable
{
    /// <summary>The maximum token length.</summary>
    public const int MaxLength = 16 * 1024;

    private readonly IssuerKeyReader _reader;
    private readonly FrozenDictionary<string, JwtIssuer> _issuers;
    private readonly ConcurrentDictionary<TokenDigest, CachedToken> _good = new();
    private readonly TimeProvider _time;
    private readonly int _limit;
    private readonly TimeSpan _skew;

    public JwtAuthenticator(
        IOptions<SecurityOptions> security,
        LimitRegistry limits,
        TimeProvider time,
        ILogger<JwtIssuer> logger
    )
    {
        var options = security.Value.Jwt;
        _time = time;
        _limit = options.CachedTokens;
        _skew = TimeSpan.FromSeconds(options.ClockSkewSeconds);
        _reader = new IssuerKeyReader(TimeSpan.FromSeconds(options.TimeoutSeconds));
        _issuers = options
            .Issuers.Select(issuer => new JwtIssuer(
                issuer.Key,
                issuer.Value,
                options,
                _reader,
                limits,
                time,
                logger
            ))
            .ToFrozenDictionary(issuer => issuer.Issuer, StringComparer.Ordinal);
    }

    public IReadOnlyCollection<JwtIssuer> Issuers => _issuers.Values;

    /// <summary>Checks that an issuer is configured and the bearer token has the three segments of a signed JWT.</summary>
    public bool Accepts(ReadOnlySpan<char> text) => _issuers.Count > 0 && text.Count('.') == 2;

    /// <summary>Returns the cached caller for a token; null if it needs validation.</summary>
    public Caller? FindCached(string token)
    {
        var digest = TokenDigest.Of(token);
        if (!_good.TryGetValue(digest, out var known))
            return null;
        if (
            known.Until + _skew > _time.GetUtcNow()
            && !known.Issuer.IsStale
            && known.Issuer.Keys?.Generation == known.Generation
        )
            return known.Caller;
        _good.TryRemove(digest, out _);
        return null;
    }

    /// <summary>Validates a token and returns its caller.</summary>
    /// <exception cref="RequestException">401: the token is invalid; the message gives the reason.</exception>
    /// <exception cref="UnavailableException">The issuer's keys can't be read.</exception>
    public async Task<Caller> ValidateAsync(string text, CancellationToken cancellationToken)
    {
        if (text.Length > MaxLength)
            throw RequestException.BadToken(
                $"The token has {text.Length} characters; the maximum is {MaxLength}."
            );
        JsonWebToken token;
        try
        {
            token = new JsonWebToken(text);
        }
        catch (Exception error) when (error is ArgumentException or SecurityTokenException)
        {
            throw RequestException.BadToken("The token is malformed.");
        }
        // The unverified claim only selects among the configured issuers.
        if (!_issuers.TryGetValue(token.Issuer, out var issuer))
            throw RequestException.BadToken(
                "The token's issuer (iss) is not one of the configured issuers."
            );
        var (caller, until, generation) = await issuer.ValidateAsync(token, cancellationToken);
        if (_good.Count >= _limit)
            _good.Clear();
        _good[TokenDigest.Of(text)] = new CachedToken(issuer, caller, until, generation);
        return caller;
    }

    public void Dispose()
    {
        foreach (var issuer in _issuers.Values)
            issuer.Dispose();
        _reader.Dispose();
    }

    private sealed record CachedToken(
        JwtIssuer Issuer,
        Caller Caller,
        DateTimeOffset Until,
        int Generation
    );

    private readonly record struct TokenDigest(UInt128 High, UInt128 Low)
    {
        public static TokenDigest Of(string token)
        {
            Span<byte> bytes = stackalloc byte[SHA256.HashSizeInBytes];
            var max = Encoding.UTF8.GetMaxByteCount(token.Length);
            var text = max <= 4096 ? stackalloc byte[4096] : new byte[max];
            SHA256.HashData(text[..Encoding.UTF8.GetBytes(token, text)], bytes);
            return new TokenDigest(
                System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(bytes),
                System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(bytes[16..])
            );
        }
    }
}
