using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Security.Jwt;

namespace OrleansMl.Console.Security;

/// <summary>Configures ASP.NET Core's OpenID Connect handler for the authorization code flow with PKCE.</summary>
internal sealed class IdentityProviderSetup(
    IOptions<ConsoleOptions> console,
    IOptions<SecurityOptions> security,
    TimeProvider time
) : IConfigureNamedOptions<OpenIdConnectOptions>
{
    private const int MaxResponseBytes = 1 << 20;

    public void Configure(string? name, OpenIdConnectOptions options) => Configure(options);

    public void Configure(OpenIdConnectOptions options)
    {
        var signIn = console.Value.SignIn;
        var jwt = security.Value.Jwt;
        options.Authority = jwt.Issuers[signIn.Issuer!].Authority;
        options.ClientId = signIn.ClientId;
        options.ClientSecret = signIn.ClientSecret;
        options.Scope.Clear();
        foreach (var scope in signIn.Scopes)
            options.Scope.Add(scope);

        options.CallbackPath = IdentityProvider.CallbackPath;
        options.ResponseType = OpenIdConnectResponseType.Code;
        options.UsePkce = true;
        options.SaveTokens = true;
        options.DisableTelemetry = true;
        options.TimeProvider = time;
        options.TokenValidationParameters.ClockSkew = TimeSpan.FromSeconds(jwt.ClockSkewSeconds);
        options.AutomaticRefreshInterval = BaseConfigurationManager.MinimumAutomaticRefreshInterval;

        // The default, a form post, needs SameSite=None cookies, which browsers reject without HTTPS.
        options.ResponseMode = OpenIdConnectResponseMode.Query;
        foreach (var cookie in new[] { options.CorrelationCookie, options.NonceCookie })
        {
            cookie.SameSite = SameSiteMode.Lax;
            cookie.SecurePolicy = signIn.RedirectsToHttps
                ? CookieSecurePolicy.Always
                : CookieSecurePolicy.SameAsRequest;
        }

        // TrustedAddresses requires HTTPS for every request to the provider, except on loopback.
        options.RequireHttpsMetadata = false;
        options.Backchannel = new HttpClient(new TrustedAddresses())
        {
            Timeout = TimeSpan.FromSeconds(jwt.TimeoutSeconds),
            MaxResponseContentBufferSize = MaxResponseBytes,
        };

        options.Events.OnRedirectToIdentityProvider = redirect =>
        {
            if (signIn.RedirectUri is { Length: > 0 } address)
                redirect.ProtocolMessage.RedirectUri = address;
            return Task.CompletedTask;
        };
    }

    private sealed class TrustedAddresses()
        : DelegatingHandler(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            }
        )
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        ) =>
            JwtIssuerOptions.IsTrusted($"{request.RequestUri}")
                ? base.SendAsync(request, cancellationToken)
                : throw new HttpRequestException(
                    $"The identity provider's discovery document contains the insecure address '{request.RequestUri}': expected an https address, or http on loopback."
                );
    }
}
