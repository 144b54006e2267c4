using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Security;

/// <summary>
/// Tokens authenticate .NET clients that connect directly through Orleans (<c>Silo:GatewayPort</c>). These options set whether a token
/// is required, how long it lasts and how often the signing key is rotated. Use the same values on all silos.
/// </summary>
public sealed class ClusterTokenOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "ClusterTokens";

    /// <summary>
    /// Whether calls through Orleans need a token. With <c>Check</c>, every call needs a token unless it comes from another silo. With
    /// <c>Off</c>, no call needs a token. <c>Auto</c> normally behaves like <c>Check</c>. The exception is a silo that listens on
    /// loopback and has no security configured. With <c>Prove</c>, silos identify themselves to each other, but no call is checked.
    /// To switch from <c>Off</c> to <c>Check</c> without an outage, first restart all silos with <c>Prove</c>.
    /// </summary>
    /// <value>The default is Auto.</value>
    public GrainCallCheck GrainCalls { get; set; } = GrainCallCheck.Auto;

    /// <summary>
    /// Lifetime of a token in seconds, unless the client requests a shorter one. The lifetime limits how long a stolen token can be used.
    /// The value must be from 30 to 3,600.
    /// </summary>
    /// <value>The default is 600.</value>
    [Range(30, 3_600)]
    public double LifetimeSeconds { get; set; } = 600;

    /// <summary>Seconds by which the clocks of two silos may differ. The value must be from 0 to 60.</summary>
    /// <value>The default is 5.</value>
    [Range(0, 60)]
    public double ClockSkewSeconds { get; set; } = 5;

    /// <summary>
    /// Seconds between reloads of the signing keys from the database. The cluster waits three of these intervals before it signs with
    /// a new key, so that every silo has time to load it. The value must be from 1 to 600.
    /// </summary>
    /// <value>The default is 20.</value>
    [Range(1, 600)]
    public double RefreshSeconds { get; set; } = 20;

    /// <summary>
    /// Days between automatic rotations of the signing key. After a rotation, tokens signed with the old key stay valid until they expire.
    /// With 0, keys are only rotated manually. The value must be at most 3,650.
    /// </summary>
    /// <value>The default is 30.</value>
    [Range(0, 3_650)]
    public double RotationDays { get; set; } = 30;

    /// <summary>
    /// Maximum number of verified tokens that a silo caches, so that their signatures need not be checked again. Each cached token uses
    /// about 1 kB. The value must be from 1 to 100,000.
    /// </summary>
    /// <value>The default is 4,096.</value>
    [Range(1, 100_000)]
    public int CachedTokens { get; set; } = 4096;

    /// <summary>The delay before a new key is used to sign tokens.</summary>
    public TimeSpan ActivationDelay => TimeSpan.FromSeconds(3 * RefreshSeconds);
}
