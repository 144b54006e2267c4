using OrleansMl.Contracts.Documents;

namespace OrleansMl.Services.Reports;

/// <summary>Whether new model versions get a report automatically, and how much time and space model reports may use.</summary>
public sealed class ReportOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Reports";

    /// <summary>Whether each new model version gets a short report in the background. Default true.</summary>
    public bool Automatic { get; set; } = true;

    /// <summary>
    /// Maximum model versions waiting for an automatic report. When the queue is full, the versions that have waited longest are dropped
    /// from it. A dropped version gets a report only on request. Default 100.
    /// </summary>
    [Range(1, 1_000)]
    public int QueueLimit { get; set; } = 100;

    /// <summary>Maximum percentage of the time that a silo spends on automatic reports. Default 25.</summary>
    [Range(1, 100)]
    public int AutomaticTimePercent { get; set; } = 25;

    /// <summary>
    /// Size in bytes of the largest ONNX model that gets an automatic report. The size is limited because a report loads a second copy of
    /// the model. Default 256 MiB.
    /// </summary>
    [Range(1, int.MaxValue)]
    public int MaxAutomaticModelBytes { get; set; } = 256 << 20;

    /// <summary>
    /// Maximum bytes of a report as JSON. A report that exceeds the limit is stored without its images and charts. Default 32 MiB.
    /// </summary>
    [Range(1 << 10, 256 << 20)]
    public int MaxBytes { get; set; } = 32 << 20;
}
