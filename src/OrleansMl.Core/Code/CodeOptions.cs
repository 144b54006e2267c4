using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Code;

/// <summary>
/// Whether this silo runs users' scripts and notebooks, how it isolates them, and which environments and resources they may use.
/// </summary>
public sealed class CodeOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Code";

    /// <summary>
    /// Whether this silo runs scripts and notebooks. By default, it does so only on Linux, and only if it listens on loopback and has no
    /// security configured.
    /// </summary>
    public bool? Enabled { get; set; }

    /// <summary>How the code is isolated: <c>None</c>, <c>Bubblewrap</c>, <c>Podman</c> or <c>Docker</c>. Default <c>None</c>.</summary>
    public CodeLauncher Launcher { get; set; }

    /// <summary>The environments that tasks can choose, by name. Unless it is listed, <c>default</c> uses the programs on the silo's <c>PATH</c>.</summary>
    public IDictionary<string, CodeEnvironmentOptions> Environments { get; set; } =
        new Dictionary<string, CodeEnvironmentOptions>();

    /// <summary>The directory in which attempts get their folders; it must be outside the data folder. Default: the system's temporary directory.</summary>
    public string? WorkDirectory { get; set; }

    /// <summary>The time limit of an attempt in seconds; a task can set a lower one. Default 604,800 (7 days).</summary>
    [Range(1, 4_000_000)]
    public int MaxSeconds { get; set; } = 604_800;

    /// <summary>The memory limit of each worker with its child processes; a task can set a lower one. Default: <c>Workers:MemoryLimitBytes</c>.</summary>
    [Range(1, double.PositiveInfinity)]
    public long? MaxMemoryBytes { get; set; }

    /// <summary>The maximum number of processes of each worker. Default 256.</summary>
    [Range(1, 100_000)]
    public int MaxProcesses { get; set; } = 256;

    /// <summary>The maximum size of the files that an attempt writes on one silo: outputs, checkpoint and temporary files. Default 20 GiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxDiskBytes { get; set; } = 20L << 30;

    /// <summary>The maximum number of files in the output folder, and in the checkpoint folder. Default 2,000.</summary>
    [Range(1, 10_000)]
    public int MaxFiles { get; set; } = 2_000;

    /// <summary>
    /// Maximum bytes of an attempt's standard output and error that are kept in full. Of any further output, only the end is kept. Default
    /// 16 MiB.
    /// </summary>
    [Range(1_024, 1 << 30)]
    public int MaxLogBytes { get; set; } = 16 << 20;
}
