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
    /// Each limit is divided among the silos. This option sets how often a silo renews its share, in seconds. A smaller value adapts the
    /// shares to the load faster. 0.1 to 60.
    /// </summary>
    /// <value>The default is 1.</value>
    [Range(0.1, 60)]
    public double RenewSeconds { get; set; } = 1;

    /// <summary>
    /// Seconds after which a silo's share of a limit expires unless the silo renews it. An unused share is also returned after this time.
    /// After this time, a silo that cannot renew rejects the caller's requests with 503, and a failed silo's share is released. 1 to 300,
    /// and at least three times <c>Limits:RenewSeconds</c>.
    /// </summary>
    /// <value>The default is 10: longer than a failover.</value>
    [Range(1, 300)]
    public double LeaseSeconds { get; set; } = 10;

    /// <summary>Seconds between writes of the usage counters; a silo that fails loses at most this interval's counts. 1 to 600.</summary>
    /// <value>The default is 10.</value>
    [Range(1, 600)]
    public double FlushSeconds { get; set; } = 10;

    /// <summary>
    /// Maximum seconds that a request waits while its silo reserves part of the caller's rate limit or quota. After this time, the request
    /// fails with 503. 0.1 to 25.
    /// </summary>
    /// <value>The default is 3.</value>
    [Range(0.1, 25)]
    public double WaitSeconds { get; set; } = 3;

    /// <summary>
    /// Requests per second, for each caller. Applies to JWT callers, and to API keys that have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public double DefaultRequestsPerSecond { get; set; }

    /// <summary>
    /// Rows per second, for each caller. Applies to JWT callers, and to API keys that have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public double DefaultRowsPerSecond { get; set; }

    /// <summary>
    /// Request body bytes per second, for each caller. Applies to JWT callers, and to API keys that have no limits of their own. 0 means no
    /// limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public double DefaultBytesPerSecond { get; set; }

    /// <summary>
    /// Concurrent requests, for each caller. Applies to JWT callers, and to API keys that have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public int DefaultConcurrentRequests { get; set; }

    /// <summary>
    /// Requests per day, for each caller. Applies to JWT callers, and to API keys that have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public long DefaultRequestsPerDay { get; set; }

    /// <summary>
    /// Requests per month, for each caller. Applies to JWT callers, and to API keys that have no limits of their own. 0 means no limit.
    /// </summary>
    /// <value>The default is 0.</value>
    public long DefaultRequestsPerMonth { get; set; }

    /// <summary>
    /// Requests per second that one IP address may send to each silo without a valid key, with a burst of ten seconds' worth. Protects
    /// against key guessing and log flooding. 0 means no limit.
    /// </summary>
    /// <value>The default is 20.</value>
    [Range(0, 1e6)]
    public double AnonymousRequestsPerSecond { get; set; } = 20;

    /// <summary>
    /// Whether <c>Limits:AnonymousRequestsPerSecond</c> and the per-device and per-network rate limits of federated learning also apply to
    /// loopback callers. Enable this option behind a proxy on the same machine.
    /// </summary>
    /// <value>The default is false.</value>
    public bool LimitLoopback { get; set; }

    /// <summary>
    /// Maximum IP addresses that a silo tracks for <c>Limits:AnonymousRequestsPerSecond</c>, 100 to 1,000,000; further addresses share one
    /// limit.
    /// </summary>
    /// <value>The default is 10,000.</value>
    [Range(100, 1_000_000)]
    public int MaxAddresses { get; set; } = 10_000;

    /// <summary>
    /// Maximum JWT callers to which a silo applies the <c>Default…</c> limits individually. Each takes about 500 bytes of memory until the
    /// silo stops. Further callers share one limit per issuer. 100 to 1,000,000.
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

    /// <summary>Returns the limits for JWT callers and keys without their own; null: none.</summary>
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
