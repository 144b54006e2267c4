using System.Net;
using OrleansMl.Contracts;
using OrleansMl.Core.Security;

namespace OrleansMl.Gateway.Security.Jwt;

/// <summary>A token issuer: the location of its keys, the required claims and the permissions granted.</summary>
public sealed class JwtIssuerOptions
{
    /// <summary>
    /// The algorithms that can be allowed: asymmetric signatures only. Never <c>none</c>, and never HMAC, whose verifiers can also sign.
    /// </summary>
    internal static readonly string[] SupportedAlgorithms =
    [
        "RS256",
        "RS384",
        "RS512",
        "PS256",
        "PS384",
        "PS512",
        "ES256",
        "ES384",
        "ES512",
    ];

    /// <summary>
    /// URL of the identity provider, whose public keys are discovered through <c>/.well-known/openid-configuration</c>. The URL must use
    /// HTTPS, except that a loopback URL may use HTTP. Set either <c>Authority</c> or <c>KeysFile</c>.
    /// </summary>
    public string? Authority { get; set; }

    /// <summary>
    /// File with the issuer's public keys as a JSON Web Key Set. The file is reloaded periodically (see
    /// <c>Security:Jwt:RefreshSeconds</c>). Default: none.
    /// </summary>
    public string? KeysFile { get; set; }

    /// <summary>Required value of the <c>iss</c> claim. Default: the value of <c>Authority</c>.</summary>
    public string? Issuer { get; set; }

    /// <summary>
    /// Accepted values of a token's <c>aud</c> (audience) claim. A token must name at least one of the listed audiences. The list is
    /// required, because tokens that were issued for other services would otherwise be accepted.
    /// </summary>
    public IList<string> Audiences { get; set; } = [];

    /// <summary>
    /// The signature algorithms that tokens may use. The supported algorithms are RS256, RS384, RS512, PS256, PS384, PS512, ES256, ES384,
    /// ES512.
    /// </summary>
    /// <value>The default is RS256, PS256 and ES256.</value>
    public IList<string> Algorithms { get; set; } = ["RS256", "PS256", "ES256"];

    /// <summary>The claim that identifies the caller.</summary>
    /// <value>The default is sub.</value>
    public string NameClaim { get; set; } = "sub";

    /// <summary>
    /// The name of the claim that holds the caller's roles or groups, as a list or a string. To select a nested property, use dots in
    /// the name (<c>realm_access.roles</c>).
    /// </summary>
    /// <value>The default is roles.</value>
    public string RoleClaim { get; set; } = "roles";

    /// <summary>
    /// Whether a role claim that is a single string holds several values, separated by spaces. Never enable this for a claim with group
    /// names: the group <c>finance admin</c> would grant the role <c>admin</c>. The elements of a list are never split.
    /// </summary>
    /// <value>The default is true for the claims scope and scp, and false for all others.</value>
    public bool? SplitRoleClaim { get; set; }

    /// <summary>
    /// Translates the values in a token's role claim into OrleansMl roles. For example, <c>ml-team: reader shop:trainer</c> gives members
    /// of <c>ml-team</c> two roles: <c>reader</c>, and <c>trainer</c> in the project <c>shop</c>. By default, the claim values themselves
    /// are used as role names.
    /// </summary>
    public IDictionary<string, string> Roles { get; set; } = new Dictionary<string, string>();

    /// <summary>
    /// The claim that lists the models a token may access, with <c>*</c> as a wildcard. A token without this claim cannot access any model.
    /// By default, no claim is read, and the issuer's <c>Models</c> list applies to all tokens.
    /// </summary>
    public string? ModelsClaim { get; set; }

    /// <summary>The models that tokens from this issuer may access.</summary>
    /// <value>The default is all.</value>
    public IList<string> Models { get; set; } = ["*"];

    /// <summary>The expected <c>iss</c> claim.</summary>
    internal string IssuerName => Issuer ?? Authority ?? "";

    /// <summary>Whether a role claim that is a single string is split at spaces.</summary>
    internal bool SplitsRoleClaim => SplitRoleClaim ?? RoleClaim is "scope" or "scp";

    /// <summary>Returns the validation errors.</summary>
    internal IEnumerable<string> Problems(string name)
    {
        if (!ResourceName.IsValid(name))
            yield return $"expected a name of lower-case letters, digits, '.', '_' and '-', got '{name}'.";
        if (string.IsNullOrEmpty(Authority) == string.IsNullOrEmpty(KeysFile))
            yield return $"{nameof(Authority)}: expected exactly one of {nameof(Authority)} and {nameof(KeysFile)}, got {(string.IsNullOrEmpty(Authority) ? "none" : "both")}.";
        if (!string.IsNullOrEmpty(Authority) && !IsTrusted(Authority))
            yield return $"{nameof(Authority)}: expected an https address, or http on loopback, got '{Authority}'.";
        if (IssuerName.Length == 0)
            yield return $"{nameof(Issuer)}: expected the value of the iss claim, got none.";
        if (Audiences.Count == 0 || Audiences.Any(string.IsNullOrWhiteSpace))
            yield return $"{nameof(Audiences)}: expected one or more non-empty audiences, got '{string.Join(", ", Audiences)}'.";
        foreach (
            var algorithm in Algorithms.Where(algorithm => !SupportedAlgorithms.Contains(algorithm))
        )
            yield return $"{nameof(Algorithms)}: expected {string.Join(", ", SupportedAlgorithms)}, got '{algorithm}'.";
        if (Algorithms.Count == 0)
            yield return $"{nameof(Algorithms)}: expected one or more of {string.Join(", ", SupportedAlgorithms)}, got none.";
        if (string.IsNullOrEmpty(NameClaim))
            yield return $"{nameof(NameClaim)}: expected a claim, got none.";
        if (string.IsNullOrEmpty(RoleClaim))
            yield return $"{nameof(RoleClaim)}: expected a claim, got none.";
        foreach (var (value, role) in Roles.Where(role => !AreRoles(role.Value)))
            yield return $"{nameof(Roles)}:{value}: expected {RoleText.Expected}, got '{role}'.";
        foreach (var problem in ModelPatterns.Problems([.. Models]))
            yield return $"{nameof(Models)}: {problem}";
    }

    private static bool AreRoles(string? text) =>
        text?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is { Length: > 0 } roles
        && Array.TrueForAll(roles, role => RoleText.TryParse(role, out _, out _));

    /// <summary>Whether keys can be read from this address without the risk of tampering in transit.</summary>
    internal static bool IsTrusted(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && uri.UserInfo.Length == 0
        && (
            uri.Scheme == Uri.UriSchemeHttps
            || (
                uri.Scheme == Uri.UriSchemeHttp
                && (
                    string.Equals(uri.Host, "localhost", StringComparison.OrdinalIgnoreCase)
                    || (
                        IPAddress.TryParse(uri.Host.Trim('[', ']'), out var ip)
                        && IPAddress.IsLoopback(ip)
                    )
                )
            )
        );
}
