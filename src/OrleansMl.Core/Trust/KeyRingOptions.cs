using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Trust;

/// <summary>How quickly changes to API keys, such as revocations, reach every silo, and how many keys the cluster may have.</summary>
public sealed class KeyRingOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "KeyRing";

    /// <summary>
    /// Seconds between a silo's reloads of the API keys. Changes are also pushed to silos, so this value only limits the delay for a silo
    /// that missed a push. 0.1 to 600.
    /// </summary>
    /// <value>The default is 10.</value>
    [Range(0.1, 600)]
    public double RefreshSeconds { get; set; } = 10;

    /// <summary>
    /// Seconds for which a silo keeps using its cached API keys while it cannot reload them. After this time, the silo responds with 503
    /// instead of trusting a cached key that may have been revoked. 1 to 3,600, and more than <c>KeyRing:RefreshSeconds</c>.
    /// </summary>
    /// <value>The default is 60: longer than a failover.</value>
    [Range(1, 3_600)]
    public double StaleSeconds { get; set; } = 60;

    /// <summary>Seconds that a request to change an API key waits for all silos to confirm the change. 0.1 to 10.</summary>
    /// <value>The default is 3.</value>
    [Range(0.1, 10)]
    public double ConfirmSeconds { get; set; } = 3;

    /// <summary>
    /// Maximum number of API keys, not counting revoked keys. The cluster also keeps a record of up to this many revoked keys. 1 to 10,000.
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
