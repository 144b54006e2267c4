using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security.Jwt;
using OrleansMl.Services.Limits;

namespace OrleansMl.Gateway.Security;

/// <summary>Authenticates callers from this silo's in-memory copy of the keys.</summary>
internal sealed class Authenticator(
    ConfiguredKeys configured,
    KeyRing ring,
    LimitRegistry limits,
    JwtAuthenticator tokens,
    TaskTokenAuthenticator taskTokens,
    TimeProvider time,
    IOptions<SecurityOptions> options
)
{
    /// <summary>The API key header, an alternative to the bearer token.</summary>
    public const string KeyHeader = "X-Api-Key";

    private const string HostIssuer = "app";
    private const string BearerPrefix = "Bearer ";
    private const string BasicPrefix = "Basic ";
    private readonly SecurityOptions _security = options.Value;

    /// <param name="token">If null is returned: the token for <see cref="ValidateAsync"/>, or null if <see cref="ReadSessionAsync"/> decides.</param>
    /// <exception cref="RequestException">401 for missing or invalid credentials; 403 for a cross-site request.</exception>
    /// <exception cref="UnavailableException">The keys can't be read.</exception>
    public Caller? Authenticate(HttpContext context, out string? token)
    {
        token = null;
        if (context.Features.Get<HostRequest>() is { } host)
        {
            // The Authorization header may belong to the application.
            var header = context.Request.Headers[KeyHeader].ToString();
            if (header.Length > 0 && IsKnown(header))
                return Find(header);
            if (header.Length == 0 && (host.User is not null || host.IsDenied))
                return SessionsOf(context) is null ? OfHost(context, host) : null;
        }

        var key = ReadKey(context.Request);
        if (key is not null)
        {
            if (TaskTokenAuthenticator.Accepts(key))
            {
                token = key;
                return null;
            }
            if (!tokens.Accepts(key))
                return Find(key);
            if (FindConfigured(key) is { } configured)
                return configured;
            token = key;
            return tokens.FindCached(key);
        }
        return SessionsOf(context) is null ? WithoutCredentials(context) : null;
    }

    /// <summary>Returns the caller of a request without a key to an endpoint that accepts sessions.</summary>
    /// <exception cref="RequestException">The request has no valid session and needs one: 401.</exception>
    /// <exception cref="UnavailableException">The session cannot be verified.</exception>
    public async Task<Caller> ReadSessionAsync(HttpContext context) =>
        await SessionsOf(context)!.ReadAsync(context) ?? WithoutCredentials(context);

    private static ISessionReader? SessionsOf(HttpContext context) =>
        context.RoutedEndpoint()?.Metadata.GetMetadata<ISessionReader>();

    /// <summary>Returns the caller for a user of the host application.</summary>
    public Caller OfHostUser(HostRequest user) =>
        new(AccessGrant.FromRoles($"{HostIssuer}/{user.User}", user.Roles, ModelPatterns.Any))
        {
            Limits = limits.OfToken(HostIssuer, user.User!),
        };

    // A browser sends the application's cookie with other sites' forms and sockets too, but never a bearer token.
    private Caller OfHost(HttpContext context, HostRequest host)
    {
        if (host.User is null)
            throw RequestException.Forbidden(
                "You are signed in, but the application gives you no role in OrleansMl."
            );

        var request = context.Request;
        var isRead =
            (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
            && request.Headers.Upgrade.Count == 0;
        var isBearer = request
            .Headers.Authorization.ToString()
            .StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase);
        return isRead || isBearer || !Loopback.IsCrossOrigin(request)
            ? OfHostUser(host)
            : throw RequestException.Forbidden(
                $"The application's sign-in is not accepted from another site. This request's Origin header is '{request.Headers.Origin}'."
            );
    }

    private bool IsKnown(string key)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        ApiKeyText.Hash(key, digest);
        return configured.Find(digest) is not null || ring.Find(digest) is not null;
    }

    private Caller WithoutCredentials(HttpContext context)
    {
        if (
            context.Features.Get<HostRequest>()
            is { } host
                and ({ User: not null } or { IsDenied: true })
        )
            return OfHost(context, host);
        if (IsRequired)
            throw RequestException.Unauthorized(
                MlflowDialect.IsCall(context)
                    ? "An API key is required. Set the environment variable MLFLOW_TRACKING_TOKEN to the key."
                    : $"An API key is required. Send it as '{HeaderNames.Authorization}: Bearer KEY' or '{KeyHeader}: KEY'. For oml and the Python client, set OML_API_KEY."
            );
        Loopback.Require(context);
        return Caller.Local;
    }

    /// <summary>Whether authentication is required.</summary>
    public bool IsRequired => _security.IsConfigured();

    /// <summary>The caller whom a token of an issuer or a task names.</summary>
    /// <exception cref="RequestException">401: the token is invalid.</exception>
    /// <exception cref="UnavailableException">The issuer's keys can't be read.</exception>
    public Task<Caller> ValidateAsync(string token, CancellationToken cancellationToken) =>
        TaskTokenAuthenticator.Accepts(token)
            ? taskTokens.ValidateAsync(token, cancellationToken)
            : tokens.ValidateAsync(token, cancellationToken);

    private Caller? FindConfigured(string key)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        ApiKeyText.Hash(key, digest);
        return configured.Find(digest);
    }

    private Caller Find(string key)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        ApiKeyText.Hash(key, digest);
        return Find(digest);
    }

    /// <summary>Finds the caller for a key's SHA-256, rejecting revoked and expired keys.</summary>
    /// <exception cref="RequestException">401: the key is unknown, revoked or expired.</exception>
    /// <exception cref="UnavailableException">The keys can't be read.</exception>
    public Caller Find(ReadOnlySpan<byte> digest)
    {
        if (configured.Find(digest) is { } known)
            return known;
        var entry = ring.Find(digest);
        if (ring.IsStale)
            throw new UnavailableException(
                "This silo cannot read the cluster's API keys, so it cannot verify that the key is still valid. Try again, or use another silo."
            );
        if (entry is null)
            throw RequestException.BadToken("The API key is not recognized.");
        var of = entry.Key;
        if (of.RevokedAt is { } revoked)
            throw RequestException.BadToken(
                $"Key '{of.Name}' ({of.Id}) was revoked at {revoked:O}."
            );
        if (entry.Until is { } until && until <= time.GetUtcNow())
            throw RequestException.BadToken(
                of.ExpiresAt == until
                    ? $"Key '{of.Name}' ({of.Id}) expired at {until:O}."
                    : $"Key '{of.Name}' ({of.Id}) was rotated, and its old secret expired at {until:O}. Use the new secret."
            );
        if (entry.Tag is Caller caller)
            return caller;

        // The configuration can take a stored key's name later. Callers are identified by name, in approvals too.
        var grant = configured.IsReserved(of.Name)
            ? AccessGrant.Of(of with { Name = $"{of.Name}#{of.Id}" })
            : entry.Grant;
        caller = new Caller(grant, of.Id)
        {
            KeyDigest = Convert.ToHexStringLower(entry.Digest.Span),
            Until = entry.Until,
            Limits = limits.OfKey(of.Id, of.Limits, entry.Revision),
        };
        entry.Tag = caller;
        return caller;
    }

    private static string? ReadKey(HttpRequest request)
    {
        var authorization = request.Headers.Authorization.ToString();
        if (authorization.StartsWith(BearerPrefix, StringComparison.OrdinalIgnoreCase))
            return authorization[BearerPrefix.Length..].Trim();
        var key = request.Headers[KeyHeader].ToString();
        if (key.Length > 0)
            return key;

        return
            authorization.StartsWith(BasicPrefix, StringComparison.OrdinalIgnoreCase)
            && MlflowDialect.IsCall(request.HttpContext)
            ? ReadPassword(authorization[BasicPrefix.Length..])
            : null;
    }

    // MLflow's client sends MLFLOW_TRACKING_USERNAME and MLFLOW_TRACKING_PASSWORD this way. The key is the password.
    private static string ReadPassword(string credentials)
    {
        if (!Base64.IsValid(credentials))
            throw RequestException.BadToken("The Basic credentials are not valid Base64.");

        var text = Encoding.UTF8.GetString(Convert.FromBase64String(credentials));
        return text[(text.IndexOf(':', StringComparison.Ordinal) + 1)..];
    }
}
