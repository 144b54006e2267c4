using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training.Acceleration;
using OrleansMl.Services.Features.Topics;
using OrleansMl.Services.Training.Online;

namespace OrleansMl.Hosting.Training;

/// <summary>Dependencies shared by all attempt sessions.</summary>
/// <param name="Directories">The socket and scratch directories.</param>
/// <param name="MemoryLimitBytes">Resident bytes past which a worker is killed.</param>
/// <param name="ModelCheck">Verifies a model before it is reported.</param>
/// <param name="Store">Stores checkpoints and models.</param>
/// <param name="Local">Provides local copies of shards.</param>
/// <param name="Disks">Monitors free disk space.</param>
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
    /// <summary>The number of cores per slot.</summary>
    public int Cores { get; init; } = 1;

    /// <summary>Used for distributed training. If null, every attempt uses one slot.</summary>
    public IGrainFactory? Grains { get; init; }

    /// <summary>Used for online learning.</summary>
    public IEventLog? Events { get; init; }

    /// <summary>Plans how an online run continues from a retrained version.</summary>
    public Lazy<OnlineContinuations>? Continuations { get; init; }

    /// <summary>Looks up the features of an online run's events.</summary>
    public Lazy<EventFeatures?>? Features { get; init; }

    /// <summary>Determines which resources a run may read.</summary>
    public IProjects Projects { get; init; } = ProjectTable.Empty;

    /// <summary>The silo's idle workers; null starts a worker for each job.</summary>
    public WarmWorkers? Warm { get; init; }

    /// <summary>Probes the device of a failed attempt; null if devices are not monitored.</summary>
    public AcceleratorMonitor? Devices { get; init; }

    /// <summary>Returns the idle workers that a slot may use. A GPU slot has none, because an idle worker would keep its GPU memory.</summary>
    public WarmWorkers? WarmWorkersOf(string slot) => AcceleratorMonitor.IsGpu(slot) ? null : Warm;
}
