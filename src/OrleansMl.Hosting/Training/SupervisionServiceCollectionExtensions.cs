using Microsoft.Extensions.Options;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Screening;
using OrleansMl.Core.Search;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training.Acceleration;
using OrleansMl.Hosting.Training.Jobs;
using OrleansMl.Services.Erasure;
using OrleansMl.Services.Features.Topics;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Screening;
using OrleansMl.Services.Training.Distributed;
using OrleansMl.Services.Training.Online;
using OrleansMl.Services.Work;
using OrleansMl.Storage.Artifacts;

namespace OrleansMl.Hosting.Training;

/// <summary>Registers this silo's compute slots.</summary>
internal static class SupervisionServiceCollectionExtensions
{
    /// <summary>
    /// Adds the supervisor, which has the configured slots if the silo has the train role. All slots are reported to the pool, and their work
    /// is handed over at shutdown.
    /// </summary>
    public static IServiceCollection AddWorkerSupervision(
        this IServiceCollection services,
        SiloConfiguration configuration,
        string dataPath
    )
    {
        var silo = configuration.Silo;
        var workers = configuration.Workers;
        var trains = silo.Roles.Contains(SiloRoles.Train);
        var devices = silo.TrainingDevices();
        workers.MemoryLimitBytes ??= MemoryShares.Of(silo).Worker;
        services.AddSingleton(Options.Create(workers));
        services.AddSingleton<IWorkerLauncher, WorkerLauncher>();
        services.AddSingleton<IAcceleratorProbe, WorkerAcceleratorProbe>();
        services.AddSingleton(provider =>
            ActivatorUtilities.CreateInstance<AcceleratorMonitor>(provider, silo.Name, devices)
        );
        services.AddHostedService(provider => provider.GetRequiredService<AcceleratorMonitor>());
        services.AddSingleton<ITrainingRuns, ClusterTrainingRuns>();
        services.AddSingleton<ITrainedModelCheck, GoldenModelCheck>();
        services.AddSingleton(_ => new WorkerDirectories(dataPath));
        services.AddSingleton(provider => new EmbeddingFolder(
            provider.GetRequiredService<WorkerDirectories>().Embeddings
        ));
        services.AddSingleton(provider => new SiloDisks(
            PlacesOf(configuration, provider.GetRequiredService<WorkerDirectories>(), dataPath),
            silo.MinFreeBytes,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<SiloDisks>>()
        ));
        services.AddHostedService(provider => provider.GetRequiredService<SiloDisks>());
        services.AddSingleton(provider => new SupervisorServices(
            workers,
            provider.GetRequiredService<WorkerDirectories>(),
            workers.MemoryLimitBytes.Value,
            provider.GetRequiredService<IWorkerLauncher>(),
            provider.GetRequiredService<ITrainingRuns>(),
            provider.GetRequiredService<ITrainedModelCheck>(),
            provider.GetRequiredService<IArtifactStore>(),
            provider.GetRequiredService<ILocalArtifacts>(),
            provider.GetRequiredService<SiloDisks>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<WorkerSupervisor>>()
        )
        {
            Cores = Math.Max(1, Environment.ProcessorCount / Math.Max(1, devices.Count)),
            Devices = provider.GetRequiredService<AcceleratorMonitor>(),
            Warm = provider.GetRequiredService<WarmWorkers>(),
            Grains = provider.GetRequiredService<IGrainFactory>(),
            Continuations = new(provider.GetRequiredService<OnlineContinuations>),
            Features = new(provider.GetService<EventFeatures>),
            Events = provider.GetRequiredService<IEventLog>(),
            Projects = provider.GetRequiredService<IProjects>(),
        });
        services.AddWork<SharedPartWork>(SharedPart.Kind, options =>
        {
            // These tasks use the training slots.
            options.Slots = _ => 0;
            options.KeepFor = TimeSpan.FromHours(1);
        });
        services.AddWork<AnalysisWork>(AnalysisDocument.Kind, options => options.Slots = _ => 0);
        services.AddSingleton<ISlotModelLoader, SlotModelLoader>();
        services.AddSingleton<CleanedDatasets>();
        services.AddWork<ScreeningJobWork>(ScreeningJob.Kind, options => options.Slots = _ => 0);
        services.AddWork<ScreeningWork>(ScreeningDocument.Kind, options =>
        {
            options.WaitsForComputeSlots = true;
            options.Slots = _ => trains ? 4 : 0;
        });
        var trials = TrialSlots.Of(silo);
        services.AddSingleton(trials);
        services.AddSingleton(provider =>
        {
            var run = provider.GetRequiredService<SupervisorServices>();
            return new WorkerMemory(trials.Share(run).MemoryLimitBytes, run.MemoryLimitBytes);
        });
        services.AddSingleton<WarmWorkers>();
        services.AddWork<TrialWork>(TrialDocument.Kind, options =>
        {
            options.Slots = _ => trials.Spare;
            options.QueueLimit = 10_000;
            options.Version = 2;
        });
        services.AddSingleton(provider => new WorkerSupervisor(
            provider.GetRequiredService<SupervisorServices>(),
            silo.Name,
            devices
        ));
        if (trains)
            services.AddSingleton<IWorkerSupervisor>(provider =>
                provider.GetRequiredService<WorkerSupervisor>()
            );
        services.AddSingleton<SlotHeartbeat>();
        services.AddHostedService(provider => provider.GetRequiredService<SlotHeartbeat>());
        services.AddHostedService(CreateLeaseWatchdog);
        services.AddHostedService<WorkerDrain>();
        return services;
    }

    private static LeaseWatchdog CreateLeaseWatchdog(IServiceProvider provider)
    {
        var supervisor = provider.GetRequiredService<WorkerSupervisor>();
        var tasks = provider.GetRequiredService<WorkRunner>();
        return ActivatorUtilities.CreateInstance<LeaseWatchdog>(provider, (Action)StopWork);

        // Cancellation runs callbacks, which must not delay the link probes.
        void StopWork()
        {
            _ = Task.Run(supervisor.AbandonAll);
            tasks.StopAll();
        }
    }

    private static DiskPlace[] PlacesOf(
        SiloConfiguration configuration,
        WorkerDirectories directories,
        string dataPath
    )
    {
        var artifacts = configuration.Storage.Artifacts;
        return
        [
            new("data", dataPath),
            new("scratch", directories.Scratch),
            new(
                "artifacts",
                Path.GetFullPath(
                    artifacts.Kind == ArtifactKind.Local ? artifacts.Path : artifacts.CachePath
                )
            ),
            new("uploads", Path.GetFullPath(configuration.Gateway.SpoolDirectory)),
            new("temporary", Path.GetTempPath()),
        ];
    }
}
