using OrleansMl.Contracts.Documents;

namespace OrleansMl.Grains.Models;

/// <summary>Limits of a model's grain. Its state is read and written whole, so it stays small however many versions there are.</summary>
public sealed class ModelOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Models";

    /// <summary>Most recent alias moves kept; each adds about 200 bytes of state. Default 1,000.</summary>
    [Range(1, 1_000)]
    public int HistoryLimit { get; set; } = 1_000;

    /// <summary>Maximum aliases per model. Default 64.</summary>
    [Range(1, 1_000)]
    public int AliasLimit { get; set; } = 64;

    /// <summary>Recent commands whose responses are kept, so that a retry gets the same response. Default 1,000.</summary>
    [Range(16, 100_000)]
    public int RecentCommands { get; set; } = 1_000;

    /// <summary>Maximum bytes of a version's record as JSON: signature, lineage with its YAML, class labels and scores. Default 3 MiB.</summary>
    [Range(1 << 10, 3 << 20)]
    public int MaxVersionBytes { get; set; } = 3 << 20;
}
