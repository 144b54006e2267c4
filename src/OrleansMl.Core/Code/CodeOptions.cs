using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Code;

/// <summary>
/// Whether this silo runs users' scripts and notebooks, how it isolates them, and which environments and resources they may use.
/// </summary>
public sealed class CodeOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Code";

    private bool _isolatesByDefault;

    /// <summary>
    /// Whether this silo runs scripts and notebooks. By default, a silo runs them only if it is on Linux, listens on loopback and has no
    /// security configured.
    /// </summary>
    public bool? Enabled { get; set; }

    /// <summary>How the code is isolated: <c>None</c>, <c>Bubblewrap</c>, <c>Podman</c> or <c>Docker</c>. Default: <c>None</c> on a loopback silo without authentication, and otherwise <c>Bubblewrap</c>.</summary>
    public CodeLauncher? Launcher { get; set; }

    /// <summary>The environments that tasks can choose, by name. An environment named <c>default</c> always exists. Unless you configure it, it uses the programs on the silo's <c>PATH</c>.</summary>
    public IDictionary<string, CodeEnvironmentOptions> Environments { get; set; } =
        new Dictionary<string, CodeEnvironmentOptions>();

    /// <summary>
    /// The directory where scripts and notebooks run. Each attempt gets its own subfolder. The directory must be outside the
    /// silo's data folder. Default: the cache directory of the silo's systemd service (<c>/var/cache/orleansml</c> with the Debian
    /// package), or else the system's temporary directory.
    /// </summary>
    public string? WorkDirectory { get; set; }

    /// <summary>
    /// The time limit in seconds for one attempt to run a script or notebook. A task can set a lower time limit. Default 604,800 (7 days).
    /// </summary>
    [Range(1, 4_000_000)]
    public int MaxSeconds { get; set; } = 604_800;

    /// <summary>
    /// The memory limit in bytes for each worker, including its child processes. A task can set a lower memory limit. Default:
    /// <c>Workers:MemoryLimitBytes</c>.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public long? MaxMemoryBytes { get; set; }

    /// <summary>The maximum number of processes that each worker may run. Default 256.</summary>
    [Range(1, 100_000)]
    public int MaxProcesses { get; set; } = 256;

    /// <summary>The disk space that a script or notebook may use on one silo, per attempt. Outputs, the checkpoint and temporary files all count. Default 20 GiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxDiskBytes { get; set; } = 20L << 30;

    /// <summary>
    /// The maximum number of files that a script or notebook may write to its output folder. The checkpoint folder may hold the same number
    /// of files. Default 2,000.
    /// </summary>
    [Range(1, 10_000)]
    public int MaxFiles { get; set; } = 2_000;

    /// <summary>
    /// Maximum bytes of console output (stdout and stderr) to keep for each attempt to run a script or notebook. If the output is longer, its beginning and end
    /// are kept and the middle is dropped. Default 16 MiB.
    /// </summary>
    [Range(1_024, 1 << 30)]
    public int MaxLogBytes { get; set; } = 16 << 20;

    /// <summary>Makes a sandbox with a restricted network the default, for a silo whose users are not all administrators.</summary>
    public void IsolateByDefault() => _isolatesByDefault = true;

    /// <summary>Returns the launcher of an environment.</summary>
    public CodeLauncher LauncherOf(CodeEnvironmentOptions environment) =>
        environment.Launcher
        ?? Launcher
        ?? (_isolatesByDefault ? CodeLauncher.Bubblewrap : CodeLauncher.None);

    /// <summary>Returns the network of an environment. Only a sandbox or container can restrict it.</summary>
    public CodeNetwork NetworkOf(CodeEnvironmentOptions environment) =>
        environment.Network
        ?? (
            _isolatesByDefault && LauncherOf(environment) is not CodeLauncher.None
                ? CodeNetwork.Restricted
                : CodeNetwork.Host
        );
}
