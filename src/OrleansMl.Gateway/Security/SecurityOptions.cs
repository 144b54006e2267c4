using OrleansMl.Core.Documents;
using OrleansMl.Gateway.Security.Jwt;

namespace OrleansMl.Gateway.Security;

/// <summary>
/// How callers authenticate (API keys or tokens from an identity provider), and the TLS certificates for the API and for traffic between
/// silos.
/// </summary>
public sealed class SecurityOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Security";

    /// <summary>
    /// SHA-256 digests of the accepted API keys, 64 hexadecimal digits each. The API keys themselves are never stored in the configuration.
    /// You can put a name before the digest (<c>ci:9f86…</c>). Changes made with the key are then recorded under that name. To give the key
    /// roles, append them to the digest (<c>ci:9f86…+shop:trainer</c>). A key without roles is a cluster administrator.
    /// </summary>
    /// <value>The default is none.</value>
    public IList<string> ApiKeys { get; set; } = [];

    /// <summary>
    /// Whether callers must authenticate. Without authentication, the silo must listen on a loopback address. Default: true if API keys or
    /// token issuers are configured, and otherwise as at the database's last use.
    /// </summary>
    public bool? Required { get; set; }

    /// <summary>Identity provider tokens, accepted in addition to API keys.</summary>
    public JwtOptions Jwt { get; set; } = new();

    /// <summary>TLS settings for the HTTP port, used when <c>Silo:Url</c> is an https address.</summary>
    public TlsOptions Tls { get; set; } = new();

    /// <summary>Mutual TLS between silos and with Orleans clients.</summary>
    public ClusterTlsOptions ClusterTls { get; set; } = new();

    /// <summary>Whether callers must authenticate.</summary>
    public bool IsConfigured() => ApiKeys.Count > 0 || Jwt.Issuers.Count > 0 || Required is true;

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (Required is false && IsConfigured())
            yield return $"{nameof(Required)}: expected true, because API keys or token issuers are configured, got false.";

        // An entry's text is never shown: it may be a key put there by mistake.
        for (var i = 0; i < ApiKeys.Count; i++)
        {
            if (!ConfiguredKeys.TryParse(ApiKeys[i], out _))
                yield return $"{nameof(ApiKeys)}:{i}: expected the SHA-256 digest of a key as 64 hexadecimal digits. You may add a name and roles, as in 'ci:DIGEST+shop:trainer'.";
        }
        foreach (var problem in DeclaredRanges.Problems(Jwt, $"{nameof(Jwt)}:"))
            yield return problem;
    }
}
