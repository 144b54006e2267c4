using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.History;

/// <summary>The history of metrics that the cluster keeps in its database.</summary>
public sealed class HistoryOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:History";

    /// <summary>Whether this silo records history. Default true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>How often a silo samples and stores its metrics, which is also how much a crash loses. Default 15 s.</summary>
    [Range(0.1, 60)]
    public TimeSpan SamplePeriod { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Maximum number of models with a history; the same limit applies separately to silos and to projects. At the limit, a new one
    /// replaces one that has been idle for a day, or is not recorded. Default 1,000.
    /// </summary>
    [Range(1, 100_000)]
    public int MaxSubjects { get; set; } = 1_000;

    /// <summary>Maximum inputs per monitored model version whose drift and missing values are recorded, and as many outputs. Default 200.</summary>
    [Range(1, 10_000)]
    public int MaxInputs { get; set; } = 200;
}
