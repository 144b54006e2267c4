using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>
/// How often a silo reports request counts for models with a traffic policy. This section also limits shadow calls. A shadow call
/// sends a copy of a live request to another model version for comparison.
/// </summary>
public sealed class TrafficOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Traffic";

    /// <summary>
    /// Seconds between a silo's reports of its request counts. If a silo is killed, the request counts since its last report are lost. A
    /// shorter interval loses fewer counts, but causes more database writes.
    /// </summary>
    /// <value>The default is 2.</value>
    [Range(0.1, 3_600)]
    public double ReportSeconds { get; set; } = 2;

    /// <summary>
    /// Maximum number of queued shadow calls (copies of live requests for another model version). When the queue is full, new shadow calls
    /// are skipped and counted as dropped.
    /// </summary>
    /// <value>The default is 256.</value>
    [Range(1, 1_000_000)]
    public int ShadowQueueLimit { get; set; } = 256;

    /// <summary>
    /// Maximum total bytes of the tensors in queued shadow calls. A shadow call that would exceed the limit is skipped and counted as
    /// dropped.
    /// </summary>
    /// <value>The default is 64 MiB.</value>
    [Range(1, 1L << 40)]
    public long ShadowQueueBytes { get; set; } = 64L << 20;

    /// <summary>Maximum number of shadow calls (copies of live requests) that run at once. A larger value keeps up with more traffic, but takes CPU from live requests.</summary>
    /// <value>The default is 1.</value>
    [Range(1, 256)]
    public int ShadowConcurrency { get; set; } = 1;
}
