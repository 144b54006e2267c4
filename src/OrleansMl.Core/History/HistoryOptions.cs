using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.History;

/// <summary>
/// Settings of the metrics history. The cluster periodically saves the metrics of its models, silos and projects in the database, so that you can view them over time.
/// </summary>
public sealed class HistoryOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:History";

    /// <summary>Whether this silo records history. Default true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>
    /// How often a silo samples and stores its metrics. If a silo crashes, the metrics since its last sample are lost. Default 15 s.
    /// </summary>
    [Range(0.1, 60)]
    public TimeSpan SamplePeriod { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Maximum number of models whose metrics are recorded. The same limit applies separately to silos and to projects. For example, a value of 1,000 allows 1,000 models,
    /// 1,000 silos and 1,000 projects. When the limit is reached, a new model replaces one that has been idle for a day. The idle model's history is deleted.
    /// If none has been idle that long, the new model's metrics are not recorded. The same rule applies to silos and projects. Default 1,000.
    /// </summary>
    [Range(1, 100_000)]
    public int MaxSubjects { get; set; } = 1_000;

    /// <summary>
    /// Drift and missing values are recorded for each input and output of a model version, up to this limit. For example, a value of
    /// 200 records the first 200 inputs and the first 200 outputs. Default 200.
    /// </summary>
    [Range(1, 10_000)]
    public int MaxInputs { get; set; } = 200;
}
