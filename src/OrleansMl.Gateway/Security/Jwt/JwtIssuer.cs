using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using OrleansMl.Contracts;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Limits;

namespace OrleansMl.Gateway.Security.Jwt;

/// <summary>Holds one issuer's keys and validates its tokens. Thread-safe.</summary>
internal sealed partial class JwtIssuer(
    string name,
    JwtIssuerOptions options,
    JwtOptions all,
    IssuerKeyReader reader,
    LimitRegistry limits,
    TimeProvider time,
    ILogger<JwtIssuer> logger
) : IDisposable
{
    private const int MaxName = 200;
    private static readonly JsonWebTokenHandler Handler = new()
    {
        MapInboundClaims = false,
        MaximumTokenSizeInBytes = JwtAuthenticator.MaxLength,
    };

    private readonly SemaphoreSlim _reading = new(1, 1);
    private IssuerKeySet? _keys;
    private long _triedAt;
    private bool _tried;

    /// <summary>The issuer's name in the configuration.</summary>
    public string Name => name;

    /// <summary>The expected <c>iss</c> claim.</summary>
    public string Issuer => options.IssuerName;

    /// <summary>The keys as last read; null before that.</summary>
    public IssuerKeySet? Keys => Volatile.Read(ref _keys);

    /// <summary>Whether the keys are missing or too old to trust.</summary>
    public bool IsStale =>
        Keys is not { } keys
        || time.GetElapsedTime(keys.ReadAt) > TimeSpan.FromSeconds(all.StaleSeconds);

    /// <summary>Reads the keys; a failure is logged, and the keys stay as they are.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        await _reading.WaitAsync(cancellationToken);
        try
        {
            await ReadAsync(cancellationToken);
        }
        finally
        {
            _reading.Release();
        }
    }

    /// <summary>Validates a token and returns its caller.</summary>
    /// <exception cref="RequestException">401: the token is invalid.</exception>
    /// <exception cref="UnavailableException">The issuer's keys can't be read.</exception>
    public async Task<(Caller Caller, DateTimeOffset Until, int Generation)> ValidateAsync(
        JsonWebToken token,
        CancellationToken cancellationToken
    )
    {
        var (identity, generation) = await VerifyAsync(token, options.Audiences, cancellationToken);
        var until = new DateTimeOffset(token.ValidTo, TimeSpan.Zero);
        var caller = CallerOf(identity, until + TimeSpan.FromSeconds(all.ClockSkewSeconds));
        return (caller, until, generation);
    }

    /// <summary>Verifies a token for one of the audiences, and returns its claims and the generation of the keys that verified it.</summary>
    /// <exception cref="RequestException">The token is invalid: 401.</exception>
    /// <exception cref="UnavailableException">The issuer's keys cannot be read.</exception>
    public async Task<(TokenIdentity Identity, int Generation)> VerifyAsync(
        JsonWebToken token,
        IList<string> audiences,
        CancellationToken cancellationToken
    )
    {
        CheckHead(token);
        var keys = Keys;
        if (IsStale || !keys!.For(token.Kid).Any())
        {
            await RetryAsync(cancellationToken);
            keys = Keys;
        }
        if (keys is null || IsStale)
            throw new UnavailableException(
                $"The keys of issuer '{name}' could not be read, so its tokens cannot be verified. Try again, or use an API key."
            );
        SecurityKey[] candidates = [.. keys.For(token.Kid)];
        if (candidates.Length == 0)
            throw RequestException.BadToken(
                $"The token is signed by key '{token.Kid}', which issuer '{name}' does not publish."
            );
        var result = await Handler.ValidateTokenAsync(
            token,
            new TokenValidationParameters
            {
                RequireSignedTokens = true,
                RequireExpirationTime = true,
                RequireAudience = true,
                ValidateIssuer = true,
                ValidIssuer = options.IssuerName,
                ValidateAudience = true,
                ValidAudiences = audiences,
                ValidAlgorithms = options.Algorithms,
                IssuerSigningKeys = candidates,
                TryAllIssuerSigningKeys = true,
                // Use the silo's clock, which tests control.
                ValidateLifetime = true,
                LifetimeValidator = (from, until, _, _) => IsAlive(from, until),
            }
        );
        if (!result.IsValid)
            throw RequestException.BadToken(Describe(token, audiences, result.Exception));
        using var claims = JsonDocument.Parse(Base64UrlEncoder.DecodeBytes(token.EncodedPayload));
        return (Identify(claims.RootElement), keys.Generation);
    }

    /// <summary>Applies the current role mapping and model limits to verified claims.</summary>
    public Caller CallerOf(TokenIdentity identity, DateTimeOffset? until)
    {
        var allowed = new ModelPatterns(options.Models);

        // A claimed pattern that exceeds the issuer's limit grants nothing.
        var models = string.IsNullOrEmpty(options.ModelsClaim)
            ? allowed
            : new ModelPatterns(identity.Models.Where(allowed.Include));
        var roles = identity.Groups.SelectMany(RolesOf);
        return new Caller(
            AccessGrant.FromRoles(
                $"{name}/{Printable(identity.Subject)}",
                roles,
                models,
                identity.UserId is { } user ? [user] : null
            )
        )
        {
            Until = until,
            Limits = limits.OfToken(name, identity.Subject),
        };
    }

    public void Dispose() => _reading.Dispose();

    private static void CheckHead(JsonWebToken token)
    {
        using var head = JsonDocument.Parse(Base64UrlEncoder.DecodeBytes(token.EncodedHeader));
        if (head.RootElement.TryGetProperty("crit", out _))
            throw RequestException.BadToken(
                "The token's header contains 'crit', but critical extensions are not supported."
            );
        // The same keys sign logout and proof-of-possession tokens, which must not grant access.
        if (
            token.Typ is { Length: > 0 } type
            && !type.Equals("JWT", StringComparison.OrdinalIgnoreCase)
            && !type.Equals("at+jwt", StringComparison.OrdinalIgnoreCase)
            && !type.Equals("application/at+jwt", StringComparison.OrdinalIgnoreCase)
        )
            throw RequestException.BadToken(
                $"The token's type is '{type}': expected JWT or at+jwt."
            );
    }

    private bool IsAlive(DateTime? from, DateTime? until)
    {
        var now = time.GetUtcNow().UtcDateTime;
        var skew = TimeSpan.FromSeconds(all.ClockSkewSeconds);
        return until is { } end && now < end + skew && !(from > now + skew);
    }

    private string Describe(JsonWebToken token, IList<string> audiences, Exception? error) =>
        error switch
        {
            SecurityTokenInvalidAlgorithmException =>
                $"The token is signed with '{token.Alg}', but issuer '{name}' allows only {string.Join(", ", options.Algorithms)}.",
            SecurityTokenInvalidAudienceException =>
                $"The token's audience is '{string.Join(", ", token.Audiences)}', expected {string.Join(" or ", audiences)}.",
            SecurityTokenNoExpirationException
            or SecurityTokenInvalidLifetimeException when token.ValidTo == default =>
                "The token has no expiry (exp).",
            SecurityTokenInvalidLifetimeException => token.ValidTo <= time.GetUtcNow().UtcDateTime
                ? $"The token expired at {token.ValidTo:O}."
                : $"The token is not valid before {token.ValidFrom:O}.",
            SecurityTokenSignatureKeyNotFoundException or SecurityTokenInvalidSignatureException =>
                "The token's signature is invalid.",
            _ => $"The token is invalid ({error?.GetType().Name}).",
        };

    private TokenIdentity Identify(JsonElement claims)
    {
        var subject = Texts(claims, options.NameClaim).FirstOrDefault();
        if (string.IsNullOrEmpty(subject))
            throw RequestException.BadToken(
                $"The token has no string claim '{options.NameClaim}', which identifies the caller."
            );

        // A group's name may contain spaces, and some providers send a single group as a string instead of a list.
        var groups = Texts(claims, options.RoleClaim, options.SplitsRoleClaim)
            .Where(group => RolesOf(group).Any(role => RoleText.TryParse(role, out _, out _)))
            .ToList();
        if (groups.Count == 0 && OmitsGroups(claims))
            throw RequestException.InsufficientScope(
                $"The token of '{name}/{Printable(subject)}' grants no role: the identity provider omitted the user's groups, as Microsoft Entra ID does for members of more than 200 groups. Ask an administrator to use app roles, or to limit the groups claim to the groups that are assigned to the application."
            );

        var models = string.IsNullOrEmpty(options.ModelsClaim)
            ? []
            : Texts(claims, options.ModelsClaim, splitsString: true)
                .Take(ModelPatterns.MaxCount)
                .Where(pattern => !ModelPatterns.Problems([pattern]).Any());
        return new TokenIdentity(subject, groups, [.. models], FindUserId(claims));
    }

    // Entra replaces the groups with a link to them, or with a flag if the token must fit in a URL.
    private static bool OmitsGroups(JsonElement claims) =>
        Texts(claims, "_claim_names.groups").Length > 0
        || (
            claims.TryGetProperty("hasgroups", out var flag)
            && flag.ValueKind is JsonValueKind.True or JsonValueKind.String
        );

    // Entra's 'sub' differs per application and its 'iss' per token version, but 'oid' is the same GUID in all of them.
    private string? FindUserId(JsonElement claims)
    {
        if (Texts(claims, "oid").FirstOrDefault() is { Length: > 0 } objectId)
            return $"oid:{Printable(objectId).ToLowerInvariant()}";

        // Another name claim, such as an email address, can change while the subject stays the same.
        return
            options.NameClaim != "sub"
            && Texts(claims, "sub").FirstOrDefault() is { Length: > 0 } subject
            ? $"{name}/{Printable(subject)}"
            : null;
    }

    private string[] RolesOf(string group)
    {
        if (options.Roles.Count == 0)
            return [group];
        return options.Roles.TryGetValue(group, out var roles) ? Words(roles) : [];
    }

    private static string[] Words(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    // A claim by its name, or by a path through objects. The elements of a list are never split.
    private static string[] Texts(JsonElement claims, string path, bool splitsString = false)
    {
        var value = claims;
        if (claims.TryGetProperty(path, out var whole))
        {
            value = whole;
        }
        else
        {
            foreach (var part in path.Split('.'))
            {
                if (
                    value.ValueKind != JsonValueKind.Object
                    || !value.TryGetProperty(part, out value)
                )
                    return [];
            }
        }
        return value.ValueKind switch
        {
            JsonValueKind.String when splitsString => Words(value.GetString()!),
            JsonValueKind.String => [value.GetString()!],
            JsonValueKind.Array =>
            [
                .. value
                    .EnumerateArray()
                    .Where(item => item.ValueKind == JsonValueKind.String)
                    .Select(item => item.GetString()!),
            ],
            _ => [],
        };
    }

    private static string Printable(string text) =>
        string.Concat(text.Take(MaxName).Select(c => char.IsControl(c) ? '?' : c));

    private async Task RetryAsync(CancellationToken cancellationToken)
    {
        var before = Keys;
        await _reading.WaitAsync(cancellationToken);
        try
        {
            // Reuse a refresh that completed while this caller waited.
            if (
                Keys == before
                && (
                    !_tried
                    || time.GetElapsedTime(_triedAt) >= TimeSpan.FromSeconds(all.RetrySeconds)
                )
            )
                await ReadAsync(cancellationToken);
        }
        finally
        {
            _reading.Release();
        }
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var requestedAt = time.GetTimestamp();
        _triedAt = requestedAt;
        _tried = true;
        try
        {
            var text = await reader.ReadAsync(options, cancellationToken);
            var before = Keys;
            Volatile.Write(
                ref _keys,
                before is not null && before.Text == text
                    ? before with
                    {
                        ReadAt = requestedAt,
                    }
                    : new IssuerKeySet(
                        IssuerKeyReader.Read(text),
                        requestedAt,
                        (before?.Generation ?? 0) + 1,
                        text
                    )
            );
            if (before?.Text != text)
                LogRead(name, Keys!.Keys.Count);
        }
        catch (Exception error)
            when (error
                    is HttpRequestException
                        or InvalidDataException
                        or IOException
                        or UnauthorizedAccessException
                || (
                    error is OperationCanceledException
                    && !cancellationToken.IsCancellationRequested
                )
            )
        {
            LogFailed(name, error);
        }
    }

    [LoggerMessage(LogLevel.Information, "Issuer {Name} has {Count} usable keys.")]
    private partial void LogRead(string name, int count);

    [LoggerMessage(
        LogLevel.Warning,
        "The keys of issuer {Name} could not be read; using the cached keys until they expire."
    )]
    private partial void LogFailed(string name, Exception error);
}
