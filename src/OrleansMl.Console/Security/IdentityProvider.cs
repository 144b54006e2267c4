using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using OrleansMl.Contracts;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security.Jwt;

namespace OrleansMl.Console.Security;

/// <summary>
/// Signs users in through ASP.NET Core's OpenID Connect handler. The sign-in routes call the handler directly, because registering
/// an authentication scheme would add the authentication middleware to every prediction request.
/// </summary>
internal sealed partial class IdentityProvider(
    JwtAuthenticator tokens,
    IOptions<ConsoleOptions> options,
    IOptionsMonitor<OpenIdConnectOptions> protocol,
    ILoggerFactory loggers
)
{
    /// <summary>The path to which the provider redirects the browser.</summary>
    public const string CallbackPath = $"{ConsoleEndpoints.Root}/sign-in/callback";

    private static readonly AuthenticationScheme Scheme = new("console", null, typeof(Handler));
    private readonly SignInOptions _options = options.Value.SignIn;
    private readonly ILogger _logger = loggers.CreateLogger<IdentityProvider>();

    /// <summary>The issuer whose users can sign in; null if sign-in through a provider is not configured.</summary>
    public JwtIssuer? Issuer { get; } =
        tokens.Issuers.FirstOrDefault(issuer => issuer.Name == options.Value.SignIn.Issuer);

    /// <summary>Redirects the browser to the provider.</summary>
    /// <param name="target">The page to open after signing in.</param>
    /// <param name="asksAgain">Whether the provider should ask for credentials even if the user is signed in there.</param>
    /// <exception cref="UnavailableException">The provider's discovery document cannot be read.</exception>
    public async Task BeginAsync(HttpContext context, string target, bool asksAgain)
    {
        var handler = await CreateHandlerAsync(context);
        try
        {
            await handler.ChallengeAsync(
                new OpenIdConnectChallengeProperties
                {
                    RedirectUri = target,
                    Prompt = asksAgain ? OpenIdConnectPrompt.Login : null,
                }
            );
        }
        catch (Exception error) when (!context.RequestAborted.IsCancellationRequested)
        {
            throw Unavailable(error);
        }
    }

    /// <summary>Verifies the provider's response, and returns the user and the page to open.</summary>
    /// <exception cref="RequestException">The response or the ID token is invalid, or the provider denied the sign-in.</exception>
    /// <exception cref="UnavailableException">The provider does not respond.</exception>
    public async Task<(TokenIdentity User, string? Target)> CompleteAsync(HttpContext context)
    {
        var handler = await CreateHandlerAsync(context);
        var result = await handler.CompleteAsync();
        if (!result.Succeeded)
            throw Explain(result.Failure);

        // The handler accepts unsigned ID tokens in this flow and any algorithm, so apply the issuer's own rules as well.
        var idToken = result.Properties.GetTokenValue(OpenIdConnectParameterNames.IdToken)
            ?? throw Explain(failure: null);
        var (user, _) = await Issuer!.VerifyAsync(
            new JsonWebToken(idToken),
            [_options.ClientId!],
            context.RequestAborted
        );
        return (user, result.Properties.RedirectUri);
    }

    private async Task<Handler> CreateHandlerAsync(HttpContext context)
    {
        if (Issuer is null)
            throw new NotFoundException(
                $"Sign-in through an identity provider is not configured. Use an API key, or set {ConsoleOptions.Section}:{nameof(ConsoleOptions.SignIn)}."
            );

        var handler = new Handler(protocol, loggers);
        await handler.InitializeAsync(Scheme, context);
        return handler;
    }

    private Exception Explain(Exception? failure)
    {
        if (
            failure
            is HttpRequestException
                or OperationCanceledException
                or InvalidOperationException
        )
            return Unavailable(failure);

        LogRejected(_logger, failure, _options.Issuer);
        var reason = failure switch
        {
            null or AuthenticationFailureException =>
                "The identity provider's response does not match any sign-in started in this browser (its 'state' is unknown). The sign-in may have expired or already been completed. Also check that the browser accepts cookies.",
            OpenIdConnectProtocolInvalidNonceException =>
                "The ID token's one-time value (nonce) does not match any sign-in started in this browser.",
            SecurityTokenInvalidAudienceException =>
                $"The ID token's audience is not the console's client ID '{_options.ClientId}'.",
            _ when failure.Data["error"] is string code =>
                $"The identity provider returned the error '{code}'.",
            _ => "The identity provider's response is invalid; the silo's log has the details.",
        };
        return RequestException.Unauthorized($"Sign-in failed. {reason} Try again.");
    }

    private UnavailableException Unavailable(Exception error)
    {
        LogUnavailable(_logger, error, _options.Issuer);
        return new UnavailableException(
            $"Identity provider '{_options.Issuer}' is not available; the silo's log has the details. Try again, or use an API key.",
            error
        );
    }

    [LoggerMessage(LogLevel.Information, "A sign-in through issuer {Name} was rejected.")]
    private static partial void LogRejected(ILogger logger, Exception? error, string? name);

    [LoggerMessage(LogLevel.Warning, "Issuer {Name} is not available for sign-in.")]
    private static partial void LogUnavailable(ILogger logger, Exception error, string? name);

    // Exposes the verified ticket, which the base class would pass to a cookie scheme.
    private sealed class Handler(
        IOptionsMonitor<OpenIdConnectOptions> options,
        ILoggerFactory loggers
    ) : OpenIdConnectHandler(options, loggers, HtmlEncoder.Default, UrlEncoder.Default)
    {
        public Task<HandleRequestResult> CompleteAsync() => HandleRemoteAuthenticateAsync();
    }
}
