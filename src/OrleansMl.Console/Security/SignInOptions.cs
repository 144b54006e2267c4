namespace OrleansMl.Console.Security;

/// <summary>Console sign-in through an OpenID Connect provider, in addition to API keys; section <c>Console:SignIn</c>.</summary>
public sealed class SignInOptions
{
    /// <summary>
    /// The identity provider that users sign in with. Give the name of an entry in <c>Security:Jwt:Issuers</c>. That entry must set
    /// <c>Authority</c>. The entry also defines how the claims in a user's ID token are read and mapped to roles. By default, users sign in only with API keys.
    /// </summary>
    public string? Issuer { get; set; }

    /// <summary>
    /// The console's client ID at the identity provider. The client ID is required if <c>Console:SignIn:Issuer</c> is set.
    /// </summary>
    public string? ClientId { get; set; }

    /// <summary>The client secret, which is sent in the body of the token request. Default: none, for a public client.</summary>
    public string? ClientSecret { get; set; }

    /// <summary>
    /// The requested scopes, which must include <c>openid</c>. Some identity providers include the user's roles in the token only if an
    /// additional scope is requested.
    /// </summary>
    /// <value>The default is openid and profile.</value>
    public IList<string> Scopes { get; set; } = ["openid", "profile"];

    /// <summary>
    /// The redirect URI that is registered at the provider, such as <c>https://oml.example/console/sign-in/callback</c>. Set the URI if a
    /// proxy terminates TLS or changes the host name. Default: derived from the request.
    /// </summary>
    public string? RedirectUri { get; set; }

    /// <summary>Whether browsers are known to use HTTPS, even if a proxy forwards their requests over HTTP.</summary>
    internal bool RedirectsToHttps =>
        RedirectUri?.StartsWith("https:", StringComparison.OrdinalIgnoreCase) == true;
}
