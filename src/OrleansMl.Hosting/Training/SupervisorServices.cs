using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training.Devices;

namespace OrleansMl.Hosting.Training;

/// <summary>What every attempt's session works with.</summary>
/// <param name="Options">Limits and times.</param>
/// <param name="Directories">Where sockets and scratch folders go.</param>
/// <param name="MemoryLimitBytes">Resident bytes past which a worker is killed.</param>
/// <param name="Launcher">Starts worker processes.</param>
/// <param name="Runs">Whom to report to.</param>
/// <param name="ModelCheck">Looks at a model before its run hears of it.</param>
/// <param name="Store">Where checkpoints and models go.</param>
/// <param name="Local">Where shards come from.</param>
/// <param name="Disks">Whether there is room for an attempt's files.</param>
/// <param name="Time">The clock.</param>
/// <param name="Logger">The supervisor's log.</param>
internal sealed record SupervisorServices(
    WorkerOptions Options,
    WorkerDirectories Directories,
    long MemoryLimitBytes,
    IWorkerLauncher Launcher,
    ITrainingRuns Runs,
    ITrainedModelCheck ModelCheck,
    IArtifactStore Store,
    ILocalArtifacts Local,
    SiloDisks Disks,
    TimeProvider Time,
    ILogger Logger
)
{
    /// <summary>A slot's share of the machine's cores.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>The cluster, for trainings on several slots; null: each attempt is alone.</summary>
    public IGrainFactory? Grains { get; init; }

    /// <summary>Topics, for trainings on events.</summary>
    public IEventLog? Events { get; init; }

    /// <summary>Determines which resources a run may read.</summary>
    public IProjects Projects { get; init; } = ProjectTable.Empty;

    /// <summary>The silo's idle workers; null starts a worker for each job.</summary>
    public WarmWorkers? Warm { get; init; }

    /// <summary>Probes the device of a failed attempt; null if devices are not monitored.</summary>
    public DeviceMonitor? Devices { get; init; }

    /// <summary>Returns the idle workers that a slot may use. A GPU slot has none, because an idle worker would keep its GPU memory.</summary>
    public WarmWorkers? WarmWorkersOf(string slot) => DeviceMonitor.IsGpu(slot) ? null : Warm;
}
