using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Federated.Core.Devices;

/// <summary>Gateway settings and limits for federated devices. Section <c>OrleansMl:Federated:Devices</c>.</summary>
public sealed class DeviceOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "OrleansMl:Federated:Devices";

    /// <summary>The registration mode: <c>Token</c> requires an enrolment token; <c>Open</c> lets anyone register a device.</summary>
    /// <value>The default is Token.</value>
    public DeviceEnrolment Registration { get; set; }

    /// <summary>
    /// The CORS origins whose web pages may act as devices. Write each origin without a path, as in <c>https://app.example.org</c>. <c>*</c> allows any
    /// origin. Browsers block device API calls from origins that are not listed. Native apps do not need to be listed.
    /// </summary>
    /// <value>The default is none.</value>
    public IList<string> Origins { get; set; } = [];

    /// <summary>
    /// Lifetime of a device token in days. A device uses its secret to renew its token, and each renewal causes one database write. The
    /// value must be from 0.01 to 365.
    /// </summary>
    /// <value>The default is 7.</value>
    [Range(0.01, 365)]
    public double TokenDays { get; set; } = 7;

    /// <summary>
    /// How many days after its last request a forgotten device is still recognized, so that it stays out and keeps its privacy spending. It
    /// is kept longer while it is blocked, its token is valid, or a job from that time has not ended. The value must be from 1 to 10,000.
    /// </summary>
    /// <value>The default is 400.</value>
    [Range(1, 10_000)]
    public int ForgottenDays { get; set; } = 400;

    /// <summary>
    /// Maximum number of devices that may keep a request open on this silo while they wait for work. Each waiting device uses a connection
    /// and about 500 bytes of memory. A device beyond the limit gets an immediate response that says when to retry. The value must be from
    /// 0 to 1,000,000.
    /// </summary>
    /// <value>The default is 20,000.</value>
    [Range(0, 1_000_000)]
    public int MaxWaiting { get; set; } = 20_000;

    /// <summary>Average seconds between a device's check-ins while no job has an open round. The value must be from 1 to 86,400.</summary>
    /// <value>The default is 60.</value>
    [Range(1, 86_400)]
    public double IdleSeconds { get; set; } = 60;

    /// <summary>
    /// Maximum check-ins (requests for work) per second that one device may send to each silo. A burst may use ten seconds of this allowance: at 1 per second,
    /// a device may send 10 check-ins at once. Check-ins that receive work do not count towards the limit, so devices can keep up with short rounds. Loopback callers are exempt unless <c>Limits:LimitLoopback</c> is set. 0 means no limit.
    /// </summary>
    /// <value>The default is 1.</value>
    public double CheckInsPerSecond { get; set; } = 1;

    /// <summary>
    /// Maximum requests per second that each silo accepts from all devices in one network (an IPv4 /24 or IPv6 /48 range). Many devices of
    /// one mobile carrier may share a network. Loopback callers are exempt unless <c>Limits:LimitLoopback</c> is set. 0 means no limit.
    /// </summary>
    /// <value>The default is 1,000.</value>
    public double NetworkRequestsPerSecond { get; set; } = 1000;

    /// <summary>
    /// Maximum check-ins (requests for work) per second that each silo accepts from all devices together. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public double MaxCheckInsPerSecond { get; set; }

    /// <summary>
    /// Maximum size in bytes of a model update that a device uploads. If the silo knows the model's size, it also rejects updates of more than about twice that size.
    /// </summary>
    /// <value>The default is 1 GiB.</value>
    [Range(1, double.PositiveInfinity)]
    public long MaxUpdateBytes { get; set; } = 1L << 30;

    /// <summary>Maximum number of partially uploaded updates that this process keeps on disk. The value must be from 1 to 100,000.</summary>
    /// <value>The default is 1,000.</value>
    [Range(1, 100_000)]
    public int MaxPartialUpdates { get; set; } = 1000;

    /// <summary>
    /// Maximum length of a gateway's in-memory list of quarantined and blocked devices. Each entry uses 8 bytes. If the list overflows, its oldest entries are dropped. Those devices can then access the API until their tokens expire. The value must be from 100 to
    /// 10,000,000.
    /// </summary>
    /// <value>The default is 100,000.</value>
    [Range(100, 10_000_000)]
    public int MaxBarred { get; set; } = 100_000;

    /// <summary>
    /// How often a gateway reloads the list of quarantined and blocked devices, in seconds. The value must be from 1 to 3,600.
    /// </summary>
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
