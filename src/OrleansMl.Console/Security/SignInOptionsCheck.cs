using Microsoft.Extensions.Options;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Security.Jwt;

namespace OrleansMl.Console.Security;

/// <summary>Validates the sign-in options at startup, together with the issuer that they name.</summary>
internal sealed class SignInOptionsCheck(IOptions<SecurityOptions> security)
    : IValidateOptions<ConsoleOptions>
{
    private const string Issuers = $"{SecurityOptions.Section}:Jwt:Issuers";

    public ValidateOptionsResult Validate(string? name, ConsoleOptions options)
    {
        var problems = Problems(options.SignIn)
            .Select(problem => $"{ConsoleOptions.Section}:{nameof(options.SignIn)}:{problem}")
            .ToList();
        return problems.Count == 0
            ? ValidateOptionsResult.Success
            : ValidateOptionsResult.Fail(problems);
    }

    private IEnumerable<string> Problems(SignInOptions options)
    {
        if (
            string.IsNullOrEmpty(
                options.Issuer + options.ClientId + options.ClientSecret + options.RedirectUri
            )
        )
            yield break;

        var issuers = security.Value.Jwt.Issuers;
        var names = issuers.Count == 0 ? "none is configured" : string.Join(", ", issuers.Keys);
        if (!issuers.TryGetValue(options.Issuer ?? "", out var issuer))
            yield return $"{nameof(options.Issuer)}: expected the name of an issuer in {Issuers} ({names}), got '{options.Issuer}'.";
        else if (string.IsNullOrEmpty(issuer.Authority))
            yield return $"{nameof(options.Issuer)}: issuer '{options.Issuer}' has no {nameof(issuer.Authority)}, which console sign-in requires. Set {Issuers}:{options.Issuer}:{nameof(issuer.Authority)} instead of {nameof(issuer.KeysFile)}.";

        if (string.IsNullOrWhiteSpace(options.ClientId))
            yield return $"{nameof(options.ClientId)}: expected the console's client ID at the identity provider, got none.";
        if (!options.Scopes.Contains("openid"))
            yield return $"{nameof(options.Scopes)}: expected a list that includes openid, got '{string.Join(", ", options.Scopes)}'.";
        if (options.RedirectUri is { Length: > 0 } address && !IsCallback(address))
            yield return $"{nameof(options.RedirectUri)}: expected an https address that ends in {IdentityProvider.CallbackPath}, got '{address}'. Plain http is allowed only for loopback addresses.";
    }

    private static bool IsCallback(string address) =>
        JwtIssuerOptions.IsTrusted(address)
        && new Uri(address) is { Query: "", Fragment: "" }
        && address.EndsWith(IdentityProvider.CallbackPath, StringComparison.Ordinal);
}
