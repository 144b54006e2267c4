using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Limits;

/// <summary>
/// Default rate limits and quotas for callers, and how silos enforce limits together. Each limit is divided among the silos, and every silo
/// renews its share periodically.
/// </summary>
public sealed class LimitOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Limits";

    /// <summary>
    /// Interval in seconds at which a silo renews its share of each cluster-wide rate limit or quota. With a shorter interval, the silos'
    /// shares adapt faster to changes in load. The value must be from 0.1 to 60.
    /// </summary>
    /// <value>The default is 1.</value>
    [Range(0.1, 60)]
    public double RenewSeconds { get; set; } = 1;

    /// <summary>
    /// Each silo leases a share of a caller's limit. This setting is the length of that lease, in seconds. A silo gives back a share that goes unused for this long.
    /// If a silo cannot renew its lease in time, it rejects that caller's requests with HTTP 503. If a silo fails, other silos can take over its share once the lease expires. The value must be from 1 to 300, and at least
    /// three times <c>Limits:RenewSeconds</c>.
    /// </summary>
    /// <value>The default is 10, which is longer than a failover takes.</value>
    [Range(1, 300)]
    public double LeaseSeconds { get; set; } = 10;

    /// <summary>
    /// Interval in seconds at which a silo saves its usage counters. If a silo fails, the usage that it counted since its last save is
    /// lost. The value must be from 1 to 600.
    /// </summary>
    /// <value>The default is 10.</value>
    [Range(1, 600)]
    public double FlushSeconds { get; set; } = 10;

    /// <summary>
    /// Maximum seconds that a request waits while its silo reserves part of the caller's rate limit or quota. If the reservation takes
    /// longer, the request fails with HTTP 503. The value must be from 0.1 to 25.
    /// </summary>
    /// <value>The default is 3.</value>
    [Range(0.1, 25)]
    public double WaitSeconds { get; set; } = 3;

    /// <summary>
    /// Default limit on each caller's requests per second. The default applies to callers who authenticate with a JWT, and to API keys that
    /// have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public double DefaultRequestsPerSecond { get; set; }

    /// <summary>
    /// Default limit on the rows per second that each caller may send. The default applies to callers who authenticate with a JWT, and to
    /// API keys that have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public double DefaultRowsPerSecond { get; set; }

    /// <summary>
    /// Default limit on the bytes per second that each caller may send in request bodies. The default applies to callers who authenticate
    /// with a JWT, and to API keys that have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public double DefaultBytesPerSecond { get; set; }

    /// <summary>
    /// Default limit on each caller's concurrent requests. The default applies to callers who authenticate with a JWT, and to API keys that
    /// have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public int DefaultConcurrentRequests { get; set; }

    /// <summary>
    /// Default quota of requests per day for each caller. The default applies to callers who authenticate with a JWT, and to API keys that
    /// have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public long DefaultRequestsPerDay { get; set; }

    /// <summary>
    /// Default quota of requests per month for each caller. The default applies to callers who authenticate with a JWT, and to API keys
    /// that have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public long DefaultRequestsPerMonth { get; set; }

    /// <summary>
    /// Requests per second that one IP address may send to each silo without a valid key. A burst may use ten seconds of this allowance: at 20 per second,
    /// an address may send 200 requests at once. The limit protects against key guessing and log flooding. 0 means no limit.
    /// </summary>
    /// <value>The default is 20.</value>
    [Range(0, 1e6)]
    public double AnonymousRequestsPerSecond { get; set; } = 20;

    /// <summary>
    /// Whether requests from loopback addresses are rate-limited too. This option affects <c>Limits:AnonymousRequestsPerSecond</c>. It also affects the per-device and per-network limits in federated learning. Enable this option if a proxy runs on the same machine, because all proxied requests then arrive from a loopback
    /// address.
    /// </summary>
    /// <value>The default is false.</value>
    public bool LimitLoopback { get; set; }

    /// <summary>
    /// Maximum IP addresses that a silo tracks for <c>Limits:AnonymousRequestsPerSecond</c>, from 100 to 1,000,000. All addresses beyond
    /// this number share a single rate limit.
    /// </summary>
    /// <value>The default is 10,000.</value>
    [Range(100, 1_000_000)]
    public int MaxAddresses { get; set; } = 10_000;

    /// <summary>
    /// Maximum number of JWT callers that a silo tracks individually when it enforces the default rate limits and quotas. Each tracked
    /// caller uses about 500 bytes of memory until the silo stops. Callers beyond this number are grouped by token issuer,
    /// and each group shares one set of limits. The value must be from 100 to 1,000,000.
    /// </summary>
    /// <value>The default is 10,000.</value>
    [Range(100, 1_000_000)]
    public int MaxTokenCallers { get; set; } = 10_000;

    /// <summary>Whether responses to rate-limited callers report the remaining allowance in the RateLimit and RateLimit-Policy headers.</summary>
    /// <value>The default is true.</value>
    public bool Headers { get; set; } = true;

    /// <inheritdoc/>
    public IEnumerable<string> Problems()
    {
        if (LeaseSeconds < 3 * RenewSeconds)
            yield return $"{nameof(LeaseSeconds)}: expected at least three times {nameof(RenewSeconds)} ({RenewSeconds}), got {LeaseSeconds}.";
        foreach (var problem in LimitPolicyChecks.Problems(DefaultPolicy()))
            yield return $"Default…: {problem}";
    }

    /// <summary>Returns the default limits, or null if none are set. They apply to JWT callers and to API keys that have no limits of their own.</summary>
    public Contracts.Serving.Limits.LimitPolicy? DefaultPolicy()
    {
        var policy = new Contracts.Serving.Limits.LimitPolicy
        {
            RequestsPerSecond = NotZero(DefaultRequestsPerSecond),
            RowsPerSecond = NotZero(DefaultRowsPerSecond),
            BytesPerSecond = NotZero(DefaultBytesPerSecond),
            ConcurrentRequests = DefaultConcurrentRequests == 0 ? null : DefaultConcurrentRequests,
            RequestsPerDay = DefaultRequestsPerDay == 0 ? null : DefaultRequestsPerDay,
            RequestsPerMonth = DefaultRequestsPerMonth == 0 ? null : DefaultRequestsPerMonth,
        };
        return policy == new Contracts.Serving.Limits.LimitPolicy() ? null : policy;
    }

    private static double? NotZero(double value) => value == 0 ? null : value;
}
