using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Console.Tests.Security;

/// <summary>
/// An identity provider on loopback that requires PKCE and the client's secret.
/// Follows "OpenID Connect Core 1.0" (https://openid.net/specs/openid-connect-core-1_0.html).
/// </summary>
internal sealed class FakeIdentityProvider : IAsyncDisposable
{
    public const string ClientId = "oml-console";
    public const string ClientSecret = "console-secret";

    private readonly WebApplication _app;
    private readonly RSA _key = RSA.Create(2048);
    private readonly ConcurrentDictionary<string, Dictionary<string, string>> _requests = new();

    private FakeIdentityProvider(WebApplication app) => _app = app;

    /// <summary>Its address. Browsers treat localhost and a silo's 127.0.0.1 as different sites.</summary>
    public string Url =>
        _app.Urls.First().Replace("127.0.0.1", "localhost", StringComparison.Ordinal);

    /// <summary>The groups of the user who signs in next.</summary>
    public string[] Groups { get; set; } = [];

    /// <summary>The part of the next response that is wrong; null for a correct response.</summary>
    public string? Fault { get; set; }

    public static async Task<FakeIdentityProvider> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, 0));
        builder.Logging.ClearProviders();
        var app = builder.Build();
        var provider = new FakeIdentityProvider(app);

        app.MapGet("/.well-known/openid-configuration", provider.DiscoverAsync);
        app.MapGet("/keys", provider.ListKeysAsync);
        app.MapGet("/authorize", provider.AuthorizeAsync);
        app.MapPost("/token", provider.RedeemAsync);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return provider;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _key.Dispose();
    }

    private Task DiscoverAsync(HttpContext context) =>
        WriteAsync(
            context,
            new
            {
                issuer = Url,
                authorization_endpoint = $"{Url}/authorize",
                token_endpoint = $"{Url}/token",
                jwks_uri = $"{Url}/keys",
            }
        );

    private Task ListKeysAsync(HttpContext context)
    {
        var rsa = _key.ExportParameters(includePrivateParameters: false);
        var key = new
        {
            kty = "RSA",
            kid = "k1",
            n = Base64Url.EncodeToString(rsa.Modulus),
            e = Base64Url.EncodeToString(rsa.Exponent),
        };
        return WriteAsync(context, new { keys = new[] { key } });
    }

    // The user follows a link instead of being redirected, so that the way back starts on this site, as after a real sign-in form.
    private Task AuthorizeAsync(HttpContext context)
    {
        var request = context.Request.Query.ToDictionary(pair => pair.Key, pair => $"{pair.Value}");
        var code = Guid.NewGuid().ToString("N");
        _requests[code] = request;

        var callback = QueryHelpers.AddQueryString(
            request["redirect_uri"],
            "state",
            Fault == "state" ? "another-state" : request["state"]
        );
        callback += Fault == "consent" ? "&error=access_denied" : $"&code={code}";
        context.Response.ContentType = "text/html";
        return context.Response.WriteAsync(
            $"<p>prompt={request.GetValueOrDefault("prompt")}</p><a href=\"{WebUtility.HtmlEncode(callback)}\">Allow</a>",
            context.RequestAborted
        );
    }

    private async Task RedeemAsync(HttpContext context)
    {
        var form = await context.Request.ReadFormAsync(context.RequestAborted);
        var challenge = SHA256.HashData(Encoding.ASCII.GetBytes($"{form["code_verifier"]}"));
        if (
            !_requests.TryRemove($"{form["code"]}", out var request)
            || request["code_challenge_method"] != "S256"
            || request["code_challenge"] != Base64Url.EncodeToString(challenge)
            || request["redirect_uri"] != form["redirect_uri"]
            || form["client_secret"] != ClientSecret
        )
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            await WriteAsync(context, new { error = "invalid_grant" });
            return;
        }

        await WriteAsync(
            context,
            new
            {
                token_type = "Bearer",
                access_token = "opaque",
                id_token = IdToken(request["nonce"]),
            }
        );
    }

    private string IdToken(string nonce)
    {
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        var claims = Encode(
            new
            {
                iss = Url,
                sub = "alice",
                aud = Fault == "audience" ? "oml-api" : ClientId,
                nonce = Fault == "nonce" ? "another-nonce" : nonce,
                iat = now,
                exp = now + 300,
                groups = Groups,
            }
        );
        if (Fault == "signature")
            return $"{Encode(new { alg = "none" })}.{claims}.";

        var content = $"{Encode(new { alg = "RS256", typ = "JWT", kid = "k1" })}.{claims}";
        var signature = _key.SignData(
            Encoding.ASCII.GetBytes(content),
            HashAlgorithmName.SHA256,
            RSASignaturePadding.Pkcs1
        );
        return $"{content}.{Base64Url.EncodeToString(signature)}";
    }

    private static string Encode(object value) =>
        Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(value));

    private static Task WriteAsync(HttpContext context, object value) =>
        context.Response.WriteAsJsonAsync(value, context.RequestAborted);
}
