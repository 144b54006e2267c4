using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.History;

/// <summary>
/// Whether and how often the cluster records metrics of its models, silos and projects in the database, so that you can view them over
/// time.
/// </summary>
public sealed class HistoryOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:History";

    /// <summary>Whether this silo records history. Default true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>
    /// How often a silo samples and stores its metrics. A crash loses the metrics of up to one such period. Default 15 s.
    /// </summary>
    [Range(0.1, 60)]
    public TimeSpan SamplePeriod { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Maximum number of models with a history; the same limit applies separately to silos and to projects. At the limit, a new model, silo
    /// or project replaces one that has been idle for a day; if there is none, the new one is not recorded. Default 1,000.
    /// </summary>
    [Range(1, 100_000)]
    public int MaxSubjects { get; set; } = 1_000;

    /// <summary>
    /// Maximum inputs per monitored model version whose drift and missing values are recorded. The same limit applies separately to
    /// outputs. Default 200.
    /// </summary>
    [Range(1, 10_000)]
    public int MaxInputs { get; set; } = 200;
}
