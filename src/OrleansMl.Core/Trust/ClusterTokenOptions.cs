using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Trust;

/// <summary>
/// Whether .NET clients that connect directly through Orleans (<c>Silo:GatewayPort</c>) need a token, how long tokens last and how their
/// signing keys rotate. Use the same values on all silos.
/// </summary>
public sealed class ClusterTokenOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "ClusterTokens";

    /// <summary>
    /// Whether calls through Orleans need a token. <c>Check</c> requires one, except for calls from other silos; <c>Off</c> does not.
    /// <c>Auto</c> means <c>Check</c>, except on a loopback silo with no security configured. To go from <c>Off</c> to <c>Check</c> without
    /// an outage, first restart all silos with <c>Prove</c>, which makes silos identify themselves but checks nothing.
    /// </summary>
    /// <value>The default is Auto.</value>
    public GrainCallCheck GrainCalls { get; set; } = GrainCallCheck.Auto;

    /// <summary>Maximum and default token lifetime in seconds, which limits how long a stolen token can be used. 30 to 3,600.</summary>
    /// <value>The default is 600.</value>
    [Range(30, 3_600)]
    public double LifetimeSeconds { get; set; } = 600;

    /// <summary>Seconds by which the clocks of two silos may differ. 0 to 60.</summary>
    /// <value>The default is 5.</value>
    [Range(0, 60)]
    public double ClockSkewSeconds { get; set; } = 5;

    /// <summary>
    /// Seconds between reloads of the signing keys from the database. A new key starts signing after three intervals, when every silo has
    /// it. 1 to 600.
    /// </summary>
    /// <value>The default is 20.</value>
    [Range(1, 600)]
    public double RefreshSeconds { get; set; } = 20;

    /// <summary>
    /// Days between automatic key rotations; the old key is accepted until its last token expires. With 0, keys are only rotated manually.
    /// At most 3,650.
    /// </summary>
    /// <value>The default is 30.</value>
    [Range(0, 3_650)]
    public double RotationDays { get; set; } = 30;

    /// <summary>Maximum verified tokens that a silo caches to skip signature checks, about 1 kB each. 1 to 100,000.</summary>
    /// <value>The default is 4,096.</value>
    [Range(1, 100_000)]
    public int CachedTokens { get; set; } = 4096;

    /// <summary>How long a new key waits until it signs.</summary>
    public TimeSpan ActivationDelay => TimeSpan.FromSeconds(3 * RefreshSeconds);
}
