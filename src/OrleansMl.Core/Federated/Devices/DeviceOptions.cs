using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Trust;

namespace OrleansMl.Core.Federated.Devices;

/// <summary>Gateway settings and limits for federated devices. Section <c>OrleansMl:Federated:Devices</c>.</summary>
public sealed class DeviceOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "OrleansMl:Federated:Devices";

    /// <summary>The registration mode: <c>Token</c> requires an enrolment token; <c>Open</c> lets anyone register a device.</summary>
    /// <value>The default is Token.</value>
    public DeviceEnrolment Registration { get; set; }

    /// <summary>
    /// Origins of web pages that may act as devices (CORS), such as <c>https://app.example.org</c>, without a path. <c>*</c> allows any
    /// origin. Browsers block other origins from the device routes. Native apps need no entry.
    /// </summary>
    /// <value>The default is none.</value>
    public IList<string> Origins { get; set; } = [];

    /// <summary>
    /// Lifetime of a device token in days. A device renews the token with its secret, which costs a database write. 0.01 to 365.
    /// </summary>
    /// <value>The default is 7.</value>
    [Range(0.01, 365)]
    public double TokenDays { get; set; } = 7;

    /// <summary>
    /// Maximum devices waiting for work in this process, about 500 bytes each plus the connection. Further devices are immediately told
    /// when to retry. 0 to 1,000,000.
    /// </summary>
    /// <value>The default is 20,000.</value>
    [Range(0, 1_000_000)]
    public int MaxWaiting { get; set; } = 20_000;

    /// <summary>Average seconds between a device's check-ins while no job has an open round. 1 to 86,400.</summary>
    /// <value>The default is 60.</value>
    [Range(1, 86_400)]
    public double IdleSeconds { get; set; } = 60;

    /// <summary>
    /// Check-ins per second per device, on each silo, with a burst of ten seconds' worth. Check-ins that receive work are not counted,
    /// since rounds may be short. Loopback callers are exempt unless <c>Limits:LimitLoopback</c> is set. 0 means no limit.
    /// </summary>
    /// <value>The default is 1.</value>
    public double CheckInsPerSecond { get; set; } = 1;

    /// <summary>
    /// Device requests per second per network (IPv4 /24, IPv6 /48), on each silo; many devices of a carrier may share a network. Loopback
    /// callers are exempt unless <c>Limits:LimitLoopback</c> is set. 0 means no limit.
    /// </summary>
    /// <value>The default is 1,000.</value>
    public double NetworkRequestsPerSecond { get; set; } = 1000;

    /// <summary>Check-ins per second across all devices, on each silo. 0 means no limit.</summary>
    /// <value>The default is 0.</value>
    public double MaxCheckInsPerSecond { get; set; }

    /// <summary>
    /// Maximum size of an update in bytes. If the silo knows the size of the round's weights, it also limits the update to slightly over
    /// twice that size.
    /// </summary>
    /// <value>The default is 1 GiB.</value>
    [Range(1, double.PositiveInfinity)]
    public long MaxUpdateBytes { get; set; } = 1L << 30;

    /// <summary>Maximum partially uploaded updates that this process keeps on disk. 1 to 100,000.</summary>
    /// <value>The default is 1,000.</value>
    [Range(1, 100_000)]
    public int MaxPartialUpdates { get; set; } = 1000;

    /// <summary>
    /// Maximum quarantined and blocked devices that a gateway keeps in memory, 8 bytes each. Beyond this limit, the devices that were
    /// blocked earliest keep their access until their tokens expire. 100 to 10,000,000.
    /// </summary>
    /// <value>The default is 100,000.</value>
    [Range(100, 10_000_000)]
    public int MaxBarred { get; set; } = 100_000;

    /// <summary>Seconds between a gateway's reloads of the list of quarantined and blocked devices. 1 to 3,600.</summary>
    /// <value>The default is 30.</value>
    [Range(1, 3_600)]
    public double BarredRefreshSeconds { get; set; } = 30;

    /// <inheritdoc/>
    public IEnumerable<string> Problems()
    {
        if (!Enum.IsDefined(Registration))
            yield return $"{nameof(Registration)}: expected Token or Open, got {Registration}.";
        foreach (var origin in Origins)
        {
            if (!WebOrigin.IsValid(origin))
                yield return $"{nameof(Origins)}: expected {WebOrigin.Expected}, got '{origin}'.";
        }
        foreach (
            var (name, rate) in new[]
            {
                (nameof(CheckInsPerSecond), CheckInsPerSecond),
                (nameof(NetworkRequestsPerSecond), NetworkRequestsPerSecond),
                (nameof(MaxCheckInsPerSecond), MaxCheckInsPerSecond),
            }
        )
        {
            if (rate is not (0 or (>= 0.001 and <= 1e6)))
                yield return $"{name}: expected 0 or 0.001 to 1000000, got {rate}.";
        }
    }
}
