using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>
/// How often a silo reports request counts for models with a traffic policy, and limits on shadow calls: copies of live requests that are
/// sent to another version for comparison.
/// </summary>
public sealed class TrafficOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Traffic";

    /// <summary>
    /// Seconds between a silo's reports of its request counts. A killed silo loses the counts since its last report; a smaller value loses
    /// less, but writes to the database more often.
    /// </summary>
    /// <value>The default is 2.</value>
    [Range(0.1, 3_600)]
    public double ReportSeconds { get; set; } = 2;

    /// <summary>Maximum queued shadow calls; further calls are dropped and counted.</summary>
    /// <value>The default is 256.</value>
    [Range(1, 1_000_000)]
    public int ShadowQueueLimit { get; set; } = 256;

    /// <summary>Maximum tensor bytes of queued shadow calls; further calls are dropped and counted.</summary>
    /// <value>The default is 64 MiB.</value>
    [Range(1, 1L << 40)]
    public long ShadowQueueBytes { get; set; } = 64L << 20;

    /// <summary>Maximum concurrent shadow calls. A larger value keeps up with more traffic, but takes CPU from live requests.</summary>
    /// <value>The default is 1.</value>
    [Range(1, 256)]
    public int ShadowConcurrency { get; set; } = 1;
}
