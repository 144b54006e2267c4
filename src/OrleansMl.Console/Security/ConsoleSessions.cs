using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Security.Jwt;

namespace OrleansMl.Console.Security;

/// <summary>
/// Creates and reads sessions. A session is an encrypted cookie with an expiry time and either a key's SHA-256 or an identity
/// provider's claims. Permissions are resolved on every use, so that revoked keys and changed role mappings take effect.
/// </summary>
internal sealed class ConsoleSessions(
    IDataProtectionProvider protection,
    Authenticator authenticator,
    IdentityProvider provider,
    SessionLog log,
    TimeProvider time,
    IOptions<ConsoleOptions> options
)
{
    /// <summary>The cookie's name.</summary>
    public const string Cookie = "oml-console";

    private const string ProviderPrefix = "p.";
    private const string HostPrefix = "h.";
    private const int TimeBytes = sizeof(long);

    // Browsers silently drop a cookie whose name and value exceed 4,096 bytes.
    private const int MaxLength = 4_000;

    // A live page cannot ask the application again, so it must be reloaded after this long.
    private static readonly TimeSpan HostLifetime = TimeSpan.FromMinutes(30);

    private readonly IDataProtector _hostSessions = protection.CreateProtector(
        "OrleansMl.Console.HostSession.1"
    );

    private readonly IDataProtector _keySessions = protection.CreateProtector(
        "OrleansMl.Console.Session.1"
    );

    // Removing or replacing the provider ends its sessions.
    private readonly IDataProtector _providerSessions = protection.CreateProtector(
        "OrleansMl.Console.ProviderSession.1",
        provider.Issuer?.Issuer ?? ""
    );

    /// <summary>Whether users must sign in.</summary>
    public bool IsRequired => authenticator.IsRequired;

    private TimeSpan Lifetime => TimeSpan.FromHours(options.Value.SessionHours);

    /// <summary>Returns a request's session cookie, or null if it has none.</summary>
    public static string? Of(HttpContext context) =>
        context.Request.Cookies.TryGetValue(Cookie, out var text) && text.Length > 0 ? text : null;

    /// <summary>Returns the session with which a live page rechecks its viewer. For a user of the host application, it is no cookie.</summary>
    public static string? OfPage(HttpContext context)
    {
        if (context.Features.Get<HostRequest>() is not { User: not null } host)
            return Of(context);

        var sessions = context.RequestServices.GetRequiredService<ConsoleSessions>();
        return sessions.Read(Of(context)) is not null
            ? Of(context)
            : HostPrefix
                + sessions.Protect(
                    sessions._hostSessions,
                    JsonSerializer.SerializeToUtf8Bytes(host),
                    HostLifetime
                );
    }

    /// <summary>Starts a session for the holder of the key with this SHA-256.</summary>
    public void Begin(HttpContext context, ReadOnlySpan<byte> digest) =>
        context.Response.Cookies.Append(
            Cookie,
            Protect(_keySessions, digest),
            Settings(context, Lifetime)
        );

    /// <summary>Starts a session for a user of the identity provider.</summary>
    /// <exception cref="RequestException">The claims do not fit in a cookie.</exception>
    public void Begin(HttpContext context, TokenIdentity identity)
    {
        var claims = JsonSerializer.SerializeToUtf8Bytes(identity);
        var session = ProviderPrefix + Protect(_providerSessions, claims);
        if (session.Length > MaxLength)
            throw RequestException.Invalid(
                $"Your session cookie would be {session.Length} bytes, but the maximum is {MaxLength}. The cookie is this large because it lists your {identity.Groups.Count} groups and {identity.Models.Count} model patterns. Ask an administrator to grant your roles through fewer groups."
            );

        var settings = Settings(context, Lifetime);
        settings.Secure |= options.Value.SignIn.RedirectsToHttps;
        context.Response.Cookies.Append(Cookie, session, settings);
    }

    /// <summary>Ends the request's session on all silos, including its open pages and any copy of its cookie.</summary>
    public async Task SignOutAsync(HttpContext context)
    {
        if (Read(Of(context)) is { } session)
            await log.RecordSignOutAsync(context, NameOf(session), session.Id);
        DeleteCookie(context);
    }

    /// <summary>Removes the session from the browser.</summary>
    public static void DeleteCookie(HttpContext context) =>
        context.Response.Cookies.Delete(Cookie, Settings(context, lifetime: null));

    /// <summary>Returns a session's user; null if the session has ended or is not valid in this cluster.</summary>
    /// <exception cref="RequestException">The session's key is no longer valid: 401.</exception>
    /// <exception cref="Contracts.UnavailableException">The keys or the sign-outs cannot be read.</exception>
    public async Task<Caller?> FindViewerAsync(string? cookie, CancellationToken cancellationToken)
    {
        if (Read(cookie) is not { } session)
            return null;

        var viewer = CallerOf(session);
        return await log.IsSignedOutAsync(session.Id, cancellationToken) ? null : viewer;
    }

    /// <summary>Returns the current viewer of a live page, whose session may have ended since it connected.</summary>
    /// <exception cref="RequestException">The session has ended: 401.</exception>
    /// <exception cref="Contracts.UnavailableException">The keys or the sign-outs cannot be read.</exception>
    public async Task<Caller> ViewerAsync(string? cookie, CancellationToken cancellationToken)
    {
        if (
            cookie?.StartsWith(HostPrefix, StringComparison.Ordinal) is true
            && Read(cookie[HostPrefix.Length..], _hostSessions) is { } host
        )
            return authenticator.OfHostUser(JsonSerializer.Deserialize<HostRequest>(host.Content)!);
        if (await FindViewerAsync(cookie, cancellationToken) is { } viewer)
            return viewer;
        return authenticator.IsRequired
            ? throw RequestException.Unauthorized("The session has ended. Sign in again.")
            : Caller.Local;
    }

    private Caller CallerOf(Session session) =>
        session.IsFromProvider
            ? provider.Issuer!.CallerOf(
                JsonSerializer.Deserialize<TokenIdentity>(session.Content)!,
                session.ExpiresAt
            )
            : authenticator.Find(session.Content);

    private string NameOf(Session session)
    {
        try
        {
            return CallerOf(session).Id;
        }
        catch (RequestException)
        {
            return "expired or revoked key";
        }
    }

    private string Protect(
        IDataProtector protector,
        ReadOnlySpan<byte> content,
        TimeSpan? lifetime = null
    )
    {
        var plain = new byte[TimeBytes + content.Length];
        BinaryPrimitives.WriteInt64BigEndian(
            plain,
            (time.GetUtcNow() + (lifetime ?? Lifetime)).UtcTicks
        );
        content.CopyTo(plain.AsSpan(TimeBytes));
        return Base64Url.EncodeToString(protector.Protect(plain));
    }

    private Session? Read(string? cookie, IDataProtector? protector = null)
    {
        if (cookie is null)
            return null;

        var isFromProvider = cookie.StartsWith(ProviderPrefix, StringComparison.Ordinal);
        try
        {
            var encrypted = Base64Url.DecodeFromChars(
                isFromProvider ? cookie[ProviderPrefix.Length..] : cookie
            );
            var plain = (
                protector ?? (isFromProvider ? _providerSessions : _keySessions)
            ).Unprotect(encrypted);
            var expiresAt = new DateTimeOffset(
                BinaryPrimitives.ReadInt64BigEndian(plain),
                TimeSpan.Zero
            );

            // The ID is derived from the bytes, because several strings decode to the same bytes.
            var id = Convert.ToHexStringLower(SHA256.HashData(encrypted));
            return expiresAt > time.GetUtcNow()
                ? new Session(id, expiresAt, isFromProvider, plain[TimeBytes..])
                : null;
        }
        catch (Exception error) when (error is CryptographicException or FormatException)
        {
            return null;
        }
    }

    // Strict keeps other sites from making the browser send the cookie, and the path keeps it from the API.
    private static CookieOptions Settings(HttpContext context, TimeSpan? lifetime) =>
        new()
        {
            HttpOnly = true,
            SameSite = SameSiteMode.Strict,
            Secure = context.Request.IsHttps,
            Path = context.Request.PathBase + ConsoleEndpoints.Root,
            MaxAge = lifetime,
            IsEssential = true,
        };

    private sealed record Session(
        string Id,
        DateTimeOffset ExpiresAt,
        bool IsFromProvider,
        byte[] Content
    );
}
