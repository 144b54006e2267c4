using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Trust;

/// <summary>How silos keep their copy of the API keys. Section <c>KeyRing</c>.</summary>
public sealed class KeyRingOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "KeyRing";

    /// <summary>
    /// Seconds between reloads of the keys. Changes are also pushed; this bounds the delay for a silo that missed a push. 0.1 to 600.
    /// </summary>
    /// <value>The default is 10.</value>
    [Range(0.1, 600)]
    public double RefreshSeconds { get; set; } = 10;

    /// <summary>
    /// Seconds for which a silo that cannot read the keys uses its cached copy. It then rejects them with 503, so that revocation takes
    /// effect everywhere. 1 to 3,600, more than <see cref="RefreshSeconds"/>.
    /// </summary>
    /// <value>The default is 60: longer than a failover.</value>
    [Range(1, 3_600)]
    public double StaleSeconds { get; set; } = 60;

    /// <summary>Seconds that a change waits for silos to confirm it. 0.1 to 10.</summary>
    /// <value>The default is 3.</value>
    [Range(0.1, 10)]
    public double ConfirmSeconds { get; set; } = 3;

    /// <summary>Maximum keys that are not revoked. Up to the same number of revoked keys is retained as a record. 1 to 10,000.</summary>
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
