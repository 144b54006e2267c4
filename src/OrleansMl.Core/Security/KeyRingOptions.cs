using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Security;

/// <summary>How quickly changes to API keys, such as revocations, reach every silo, and how many keys the cluster may have.</summary>
public sealed class KeyRingOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "KeyRing";

    /// <summary>
    /// Seconds between a silo's reloads of the API keys. Key changes are normally pushed to all silos at once, so the interval matters only
    /// for a silo that missed a change. The value must be from 0.1 to 600.
    /// </summary>
    /// <value>The default is 10.</value>
    [Range(0.1, 600)]
    public double RefreshSeconds { get; set; } = 10;

    /// <summary>
    /// If a silo cannot reload the API keys, it keeps using its cached copy for up to this many seconds. Once the cached keys are older than this
    /// limit, the silo responds with HTTP 503, because a cached key may have been revoked. The value must be from 1 to 3,600, and more than
    /// <c>KeyRing:RefreshSeconds</c>.
    /// </summary>
    /// <value>The default is 60: longer than a failover.</value>
    [Range(1, 3_600)]
    public double StaleSeconds { get; set; } = 60;

    /// <summary>
    /// When you change an API key, the request waits up to this many seconds for all silos to confirm the change. The value must be from 0.1 to 10.
    /// </summary>
    /// <value>The default is 3.</value>
    [Range(0.1, 10)]
    public double ConfirmSeconds { get; set; } = 3;

    /// <summary>
    /// Maximum number of API keys, not counting revoked keys. The cluster also remembers up to this many revoked keys.
    /// The value must be from 1 to 10,000.
    /// </summary>
    /// <value>The default is 1,000.</value>
    [Range(1, 10_000)]
    public int KeyLimit { get; set; } = 1000;

    /// <inheritdoc/>
    public IEnumerable<string> Problems()
    {
        if (StaleSeconds <= RefreshSeconds)
            yield return $"{nameof(StaleSeconds)}: expected more than {nameof(RefreshSeconds)} ({RefreshSeconds}), got {StaleSeconds}.";
    }
}
