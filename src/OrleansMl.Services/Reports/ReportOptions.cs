using OrleansMl.Contracts.Documents;

namespace OrleansMl.Services.Reports;

/// <summary>Options of model reports.</summary>
public sealed class ReportOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Reports";

    /// <summary>Whether each new model version gets a short report in the background. Default true.</summary>
    public bool Automatic { get; set; } = true;

    /// <summary>Maximum versions that wait for their automatic report. Beyond it, the oldest get theirs on request. Default 100.</summary>
    [Range(1, 1_000)]
    public int QueueLimit { get; set; } = 100;

    /// <summary>Maximum percentage of the time that a silo spends on automatic reports. Default 25.</summary>
    [Range(1, 100)]
    public int AutomaticTimePercent { get; set; } = 25;

    /// <summary>Maximum bytes of the ONNX file of a version that gets an automatic report, which loads a second copy of the model. Default 256 MiB.</summary>
    [Range(1, int.MaxValue)]
    public int MaxAutomaticModelBytes { get; set; } = 256 << 20;

    /// <summary>Maximum bytes of a report as JSON. A larger one is stored without its images and charts. Default 32 MiB.</summary>
    [Range(1 << 10, 256 << 20)]
    public int MaxBytes { get; set; } = 32 << 20;
}
