using OrleansMl.Contracts.Documents;

namespace OrleansMl.Grains.Datasets;

/// <summary>Limits of a dataset's grain.</summary>
public sealed class DatasetOptions
{
    /// <summary>The configuration's section.</summary>
    public const string Section = "OrleansMl:Datasets";

    /// <summary>Maximum versions per dataset; each adds about 300 bytes to its state. Default 1,000.</summary>
    [Range(1, 10_000)]
    public int VersionLimit { get; set; } = 1_000;

    /// <summary>
    /// Maximum runs and model versions that reference versions of one dataset; each adds about 60 bytes to its state. Default 50,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public int HoldLimit { get; set; } = 50_000;

    /// <summary>Recent commands whose responses are kept, so that a retry gets the same response. Default 200.</summary>
    [Range(16, 10_000)]
    public int RecentCommands { get; set; } = 200;

    /// <summary>Maximum bytes of a manifest as JSON (schema, shards, statistics), which is sent in messages. Default 2 MiB.</summary>
    [Range(1 << 10, 3 << 20)]
    public int MaxManifestBytes { get; set; } = 2 << 20;

    /// <summary>
    /// Maximum chunks per import by grain calls, across all files. A chunk has at most 2 MiB and adds about 140 bytes to the import's
    /// task. Default 4,096, or 8 GiB.
    /// </summary>
    [Range(1, 8_192)]
    public int MaxImportChunks { get; set; } = 4_096;
}
