using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Trust;

/// <summary>
/// Tokens with which Orleans clients call grains, and their signing keys. All silos need the same values. Section
/// <c>ClusterTokens</c>.
/// </summary>
public sealed class ClusterTokenOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "ClusterTokens";

    /// <summary>
    /// Whether grain calls are checked. Use <see cref="GrainCallCheck.Prove"/> to migrate to <see cref="GrainCallCheck.Check"/> without
    /// an outage.
    /// </summary>
    /// <value>The default is Auto.</value>
    public GrainCallCheck GrainCalls { get; set; } = GrainCallCheck.Auto;

    /// <summary>Maximum and default token lifetime in seconds, which bounds the use of a stolen token. 30 to 3,600.</summary>
    /// <value>The default is 600.</value>
    [Range(30, 3_600)]
    public double LifetimeSeconds { get; set; } = 600;

    /// <summary>Seconds by which the clocks of two silos may differ. 0 to 60.</summary>
    /// <value>The default is 5.</value>
    [Range(0, 60)]
    public double ClockSkewSeconds { get; set; } = 5;

    /// <summary>
    /// Seconds between reloads of the keys from the database. A new key starts signing after three intervals, when every silo has it. 1
    /// to 600.
    /// </summary>
    /// <value>The default is 20.</value>
    [Range(1, 600)]
    public double RefreshSeconds { get; set; } = 20;

    /// <summary>
    /// Days between automatic key rotations; the old key is accepted until its last token expires. 0: manual rotation only. At most
    /// 3,650.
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
