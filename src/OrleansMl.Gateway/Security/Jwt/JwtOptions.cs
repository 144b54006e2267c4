using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Gateway.Security.Jwt;

/// <summary>
/// Lets callers authenticate with a token (JWT) from an identity provider, as an alternative to an API key. Callers send the token as
/// <c>Authorization: Bearer TOKEN</c>. Section <c>Security:Jwt</c>.
/// </summary>
public sealed class JwtOptions : ICheckedOptions
{
    /// <summary>
    /// The trusted token issuers, each under a name that you choose. Change histories and the audit log identify a caller by
    /// the issuer's name, followed by the token's subject. Default: none.
    /// </summary>
    public IDictionary<string, JwtIssuerOptions> Issuers { get; set; } =
        new Dictionary<string, JwtIssuerOptions>();

    /// <summary>
    /// Maximum difference in seconds that is tolerated between an issuer's clock and the silo's clock. The value must be from 0 to 300.
    /// </summary>
    /// <value>The default is 60.</value>
    [Range(0, 300)]
    public double ClockSkewSeconds { get; set; } = 60;

    /// <summary>
    /// Seconds between reloads of an issuer's public keys. After the issuer removes a key, tokens signed with that key are accepted until
    /// the next reload. The value must be from 5 to 86,400.
    /// </summary>
    /// <value>The default is 300.</value>
    [Range(5, 86_400)]
    public double RefreshSeconds { get; set; } = 300;

    /// <summary>
    /// When a token is signed with an unknown key, the silo reloads the issuer's keys. This option sets the minimum number of seconds
    /// between such reloads. The limit stops unauthenticated callers from flooding the issuer with requests. The value must be from 1 to
    /// 3,600.
    /// </summary>
    /// <value>The default is 10.</value>
    [Range(1, 3_600)]
    public double RetrySeconds { get; set; } = 10;

    /// <summary>
    /// Seconds for which a silo keeps using an issuer's cached keys when reloading fails. After this time, requests with the issuer's
    /// tokens get HTTP 503. The value must be more than <c>Security:Jwt:RefreshSeconds</c> and at most 604,800.
    /// </summary>
    /// <value>The default is 3,600.</value>
    [Range(0, 604_800)]
    public double StaleSeconds { get; set; } = 3600;

    /// <summary>Timeout in seconds for loading an issuer's keys. The value must be from 1 to 60.</summary>
    /// <value>The default is 10.</value>
    [Range(1, 60)]
    public double TimeoutSeconds { get; set; } = 10;

    /// <summary>
    /// Maximum number of verified tokens that a silo caches, so that their signatures need not be checked again. Each cached token uses
    /// about 500 bytes. The value must be from 1 to 1,000,000.
    /// </summary>
    /// <value>The default is 10,000.</value>
    [Range(1, 1_000_000)]
    public int CachedTokens { get; set; } = 10_000;

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (StaleSeconds <= RefreshSeconds)
            yield return $"{nameof(StaleSeconds)}: expected more than {nameof(RefreshSeconds)} ({RefreshSeconds}), got {StaleSeconds}.";
        foreach (var (name, issuer) in Issuers)
        foreach (var problem in issuer.Problems(name))
            yield return $"{nameof(Issuers)}:{name}:{problem}";
        foreach (
            var twice in Issuers
                .GroupBy(issuer => issuer.Value.IssuerName, StringComparer.Ordinal)
                .Where(group => group.Key.Length > 0 && group.Count() > 1)
        )
            yield return $"{nameof(Issuers)}: the issuer '{twice.Key}' may be configured only once, but it appears under {string.Join(" and ", twice.Select(issuer => issuer.Key))}.";
    }
}
