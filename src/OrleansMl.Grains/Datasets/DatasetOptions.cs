using OrleansMl.Contracts.Documents;

namespace OrleansMl.Grains.Datasets;

/// <summary>Limits for each dataset, such as the number of versions and the size of a version's metadata.</summary>
public sealed class DatasetOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Datasets";

    /// <summary>Maximum versions per dataset. Default 1,000,000.</summary>
    [Range(1, 10_000_000)]
    public int VersionLimit { get; set; } = 1_000_000;

    /// <summary>
    /// Maximum runs and model versions that may reference one dataset, across all its versions. Each reference adds about 60 bytes to the
    /// dataset's stored record. Default 50,000.
    /// </summary>
    [Range(1, 1_000_000)]
    public int HoldLimit { get; set; } = 50_000;

    /// <summary>
    /// Number of recent write requests that are remembered for each dataset, so that a retry gets the original response. Default 200.
    /// </summary>
    [Range(16, 10_000)]
    public int RecentCommands { get; set; } = 200;

    /// <summary>
    /// Maximum bytes of a dataset version's manifest (schema and statistics) as JSON, without its value counts and its list of shards.
    /// Default 2 MiB.
    /// </summary>
    [Range(1 << 10, 3 << 20)]
    public int MaxManifestBytes { get; set; } = 2 << 20;

    /// <summary>
    /// Maximum number of uploaded chunks per dataset import. The limit applies to .NET clients that upload through Orleans instead of HTTP.
    /// The chunks of all files in the import count towards the limit. A chunk has at most 2 MiB and adds about 140 bytes to the stored
    /// record of the import task. Default 4,096, which allows 8 GiB.
    /// </summary>
    [Range(1, 8_192)]
    public int MaxImportChunks { get; set; } = 4_096;

    /// <summary>Maximum concurrent dataset exports by grain call on each silo. Further exports are rejected. Default 4.</summary>
    [Range(1, 256)]
    public int MaxConcurrentExports { get; set; } = 4;
}
