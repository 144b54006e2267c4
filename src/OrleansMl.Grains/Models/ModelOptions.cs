using OrleansMl.Contracts.Documents;

namespace OrleansMl.Grains.Models;

/// <summary>
/// Limits for each model in the registry: aliases, alias history and the size of a version's metadata. A model's record is always read and
/// written as a whole, so these limits keep it small.
/// </summary>
public sealed class ModelOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Models";

    /// <summary>
    /// Number of alias changes kept in a model's history; older changes are dropped. Each alias change adds about 200 bytes to the model's
    /// stored record. Default 1,000.
    /// </summary>
    [Range(1, 1_000)]
    public int HistoryLimit { get; set; } = 1_000;

    /// <summary>Maximum aliases per model. Default 64.</summary>
    [Range(1, 1_000)]
    public int AliasLimit { get; set; } = 64;

    /// <summary>
    /// Number of recent write requests that are remembered for each model, so that a retry gets the original response. Default 1,000.
    /// </summary>
    [Range(16, 100_000)]
    public int RecentCommands { get; set; } = 1_000;

    /// <summary>
    /// Maximum size in bytes of a model version's metadata as JSON. The metadata consists of the signature, the lineage (including the
    /// training YAML), the class labels and the scores. Default 3 MiB.
    /// </summary>
    [Range(1 << 10, 3 << 20)]
    public int MaxVersionBytes { get; set; } = 3 << 20;
}
