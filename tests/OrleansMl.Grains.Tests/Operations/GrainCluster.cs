using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Storage;
using Orleans.TestingHost;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Training;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.Grains.Tests.Training;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Datasets;
using OrleansMl.TestSupport.Operations;
using OrleansMl.TestSupport.Security;
using OrleansMl.TestSupport.Serving;
using OrleansMl.TestSupport.Training;

namespace OrleansMl.Grains.Tests.Operations;

/// <summary>An in-process cluster with one fake clock for grains, shared in-memory ports, and faults by plan.</summary>
internal sealed partial class GrainCluster : IAsyncDisposable
{
    private readonly InProcessTestCluster _cluster;
    private readonly Dictionary<string, FakeSupervisor> _supervisors = [];

    private GrainCluster(IReadOnlyList<TestSilo> silos, Action<IServiceCollection>? configure)
    {
        Storage = new MemoryGrainStorage(Faults);
        Catalog = new MemoryCatalog(Faults);
        References = new MemoryArtifactReferences(Faults);
        Metrics = new MemoryMetricsStore(Faults);
        Feedback = new MemoryFeedbackStore(Faults);
        Quality = new MemoryQualityStore(Faults);
        var builder = new InProcessTestClusterBuilder((short)silos.Count);
        builder.Options.ConfigureFileLogging = false;
        foreach (var (silo, index) in silos.Select((silo, index) => (silo, index)))
            _supervisors[Name(index)] = new FakeSupervisor(Name(index), silo.Devices);
        builder.ConfigureClient(client => client.Services.StartLight());
        builder.ConfigureSilo(
            (options, silo) =>
            {
                silo.Services.StartLight();
                int index;
                lock (Names)
                {
                    index = Names.IndexOf(options.SiloName);
                    if (index < 0)
                    {
                        Names.Add(options.SiloName);
                        index = Names.Count - 1;
                    }
                }
                var definition = silos[Math.Min(index, silos.Count - 1)];
                var metadata = new Dictionary<string, string>
                {
                    [SiloMetadataKeys.Name] = Name(index),
                    [SiloMetadataKeys.Roles] = definition.Roles,
                    [SiloMetadataKeys.Accelerators] = string.Join(
                        ',',
                        definition.Devices.Select(device => device.Split(':')[0]).Distinct()
                    ),
                };
                if (definition.Gpus.Length > 0)
                {
                    metadata[SiloMetadataKeys.ServingDevices] = string.Join(
                        ',',
                        definition.Gpus.Select(gpu => gpu.KindName)
                    );
                    silo.Services.AddSingleton(new ServingAcceleratorSettings(definition.Gpus));
                }
                silo.UseSiloMetadata(metadata);
                silo.AddOrleansMlGrains();
                silo.AddOutgoingGrainCallFilter(Calls);
                silo.UseInMemoryReminderService();
                // Job tests add their own slots; other tests need no scoring heartbeats.
                silo.Services.Configure<ScoringOptions>(options => options.Slots = 0);
                silo.Services.AddSingleton<TimeProvider>(Time);
                silo.Services.UseTimeProviderForBackgroundAreas(TimeProvider.System);
                silo.Services.AddKeyedSingleton<IGrainStorage>(GrainStorageNames.Default, Storage);
                silo.Services.AddSingleton<IStoredStates>(Storage);
                silo.Services.AddSingleton<ICatalog>(Catalog);
                silo.Services.AddSingleton<IRowExpressions, NoExpressions>();
                silo.Services.AddSingleton<IArtifactReferences>(References);
                silo.Services.AddSingleton<ITrainingMetricsStore>(Metrics);
                silo.Services.AddSingleton<IFeedbackStore>(Feedback);
                silo.Services.AddSingleton<IQualityStore>(Quality);
                silo.Services.AddSingleton<IAuditLog>(Audit);
                AddModule(silo.Services);
                silo.Services.AddSingleton<ILocalArtifacts>(Engine);
                silo.Services.AddSingleton<IInferenceEngine>(Engine);
                silo.Services.AddSingleton<IWorkerSupervisor>(_supervisors[Name(index)]);
                silo.Services.Configure<ClusterMembershipOptions>(options =>
                {
                    options.ProbeTimeout = TimeSpan.FromSeconds(1);
                    options.NumMissedProbesLimit = 2;
                    options.NumVotesForDeathDeclaration = 1;
                });
                silo.Services.AddLogging(logging => logging.SetMinimumLevel(LogLevel.Warning));
                configure?.Invoke(silo.Services);
            }
        );
        _cluster = new InProcessTestCluster(builder.Options, new InMemoryPorts());
    }

    public List<string> Names { get; } = [];

    public FakeTimeProvider Time { get; } =
        new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public FaultPlan Faults { get; } = new();

    public CallsInFlight Calls { get; } = new();

    public MemoryGrainStorage Storage { get; }

    public MemoryCatalog Catalog { get; }

    public MemoryArtifactReferences References { get; }

    public MemoryMetricsStore Metrics { get; }

    public MemoryFeedbackStore Feedback { get; }

    public MemoryQualityStore Quality { get; }

    public FakeEngine Engine { get; } = new();

    public MemoryAuditLog Audit { get; } = new();

    public InProcessTestCluster Inner => _cluster;

    public IGrainFactory Grains => _cluster.Client;

    public ITrainingPoolGrain Pool => Grains.GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key);

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static string Name(int silo) => $"silo-{silo}";

    public static async Task<GrainCluster> StartAsync(
        Action<IServiceCollection>? configure = null,
        params TestSilo[] silos
    )
    {
        var cluster = new GrainCluster(
            silos.Length == 0 ? [new TestSilo("gateway,serve,train", ["cpu:0"])] : silos,
            configure
        );
        await cluster._cluster.DeployAsync(Cancel);
        await cluster.KnowEachOtherAsync();
        await cluster.WaitUntilWarmAsync();
        return cluster;
    }

    /// <summary>Starts another silo like the last one. It may still be warming up.</summary>
    public async Task<InProcessSiloHandle> AddSiloAsync()
    {
        _supervisors[Name(Names.Count)] = new FakeSupervisor(Name(Names.Count), []);
        var added = await _cluster.StartAdditionalSiloAsync();
        await KnowEachOtherAsync();
        return added;
    }

    /// <summary>Polls until every silo knows that all silos have warmed up.</summary>
    public async Task WaitUntilWarmAsync()
    {
        foreach (var silo in _cluster.Silos)
        {
            var warm = silo.ServiceProvider.GetRequiredService<WarmSilos>();
            while (!_cluster.Silos.All(other => warm.Contains(other.SiloAddress)))
                await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancel);
        }
    }

    public FakeSupervisor Supervisor(int silo = 0) => _supervisors[Name(silo)];

    public ITrainingRunGrain Run(string run) => Grains.GetGrain<ITrainingRunGrain>(run);

    public IModelGrain Model(string name) => Grains.GetGrain<IModelGrain>(name);

    public IDatasetGrain Dataset(string name) => Grains.GetGrain<IDatasetGrain>(name);

    /// <summary>Ends a grain's activation, as a silo that dies between two of its calls does.</summary>
    public Task DeactivateAsync(IAddressable grain) => _cluster.DeactivateAsync(grain);

    /// <summary>Lets the fake clock run, with every silo reporting its slots, until the task ends.</summary>
    public async Task<T> DriveAsync<T>(Task<T> task, params int[] silent)
    {
        // 600 fake seconds: far past every period, so that what has not come by then does not come.
        for (var second = 0; second < 600 && !task.IsCompleted; second++)
        {
            Time.Advance(TimeSpan.FromSeconds(1));
            await ReportAsync(silent);
            await Calls.QuietAsync();
            await Task.WhenAny(
                task,
                Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Cancel)
            );
        }
        if (!task.IsCompleted)
            Assert.Fail(
                $"What was waited for did not come within 600 s of the fake clock; struck: {Faults.StruckAt}; {await DescribeAsync()}"
            );
        return await task;
    }

    /// <summary>Polls until Orleans has propagated silo metadata and grain types, which it does not signal. A failed placement would retry on the frozen clock.</summary>
    private async Task KnowEachOtherAsync()
    {
        while (
            !_cluster.Silos.All(silo =>
            {
                var cache = silo.ServiceProvider.GetRequiredService<ISiloMetadataCache>();
                var known = silo.ServiceProvider.GetRequiredService<IClusterManifestProvider>();
                return _cluster.Silos.All(other =>
                    cache.GetSiloMetadata(other.SiloAddress).Metadata.Count > 0
                    && known.Current.Silos.ContainsKey(other.SiloAddress)
                );
            })
        )
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Cancel);
    }

    private async Task<string> DescribeAsync()
    {
        var pool = await Pool.GetAsync(Cancel);
        var rows = await Catalog.ListAsync(new CatalogQuery(CatalogKinds.TrainingRun, []), Cancel);
        return $"queue: {string.Join(", ", pool.Queue)}; slots: {string.Join(", ", pool.Slots)}; runs: {string.Join(", ", rows.Select(row => row.Summary))}";
    }

    public async Task DriveAsync(Task task, params int[] silent)
    {
        _ = await DriveAsync(Wrap(), silent);

        async Task<bool> Wrap()
        {
            await task;
            return true;
        }
    }

    /// <summary>Every silo that is not silent reports once.</summary>
    public async Task ReportAsync(params int[] silent)
    {
        for (var silo = 0; silo < _supervisors.Count; silo++)
        {
            if (silent.Contains(silo))
                continue;
            try
            {
                var here = Inner.Silos.FirstOrDefault(other => other.Name == Names[silo]);
                var work = here?.ServiceProvider.GetRequiredService<IWorkSlots>();
                var report = Supervisor(silo).Report();
                await Pool.ReportSlotsAsync(
                    report with
                    {
                        Slots = [.. report.Slots.Select(slot => work?.Fill(slot) ?? slot)],
                        WorkSlots = work?.Slots ?? [],
                    },
                    Cancel
                );
            }
            catch (Exception error) when (IsTransient(error))
            {
                // A real silo reports again, too.
            }
        }
    }

    /// <summary>Calls until it succeeds, as the project's clients do.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> call)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await call();
            }
            catch (Exception error) when (attempt < 20 && IsTransient(error)) { }
        }
    }

    /// <summary>Waits until the run reaches one of the phases, across reactivations.</summary>
    public async Task<TrainingRunSnapshot> WaitAsync(string run, params TrainingRunPhase[] phases)
    {
        while (true)
        {
            try
            {
                await foreach (var seen in Run(run).WatchAsync(Cancel).WithCancellation(Cancel))
                {
                    if (phases.Contains(seen.Run.Phase))
                        return seen.Run;
                }
                var ended = await Run(run).GetAsync(Cancel);
                if (ended is not null && phases.Contains(ended.Phase))
                    return ended;
                if (ended is { Phase: TrainingRunPhase.Failed })
                    Assert.Fail($"run {run} failed: {ended.Error}");
            }
            catch (Exception error) when (IsTransient(error)) { }
            await Task.Yield();
        }
    }

    public async ValueTask DisposeAsync()
    {
        Faults.Disarm();
        Faults.Down = false;
        await _cluster.DisposeAsync();
    }

    public static bool IsTransient(Exception error) =>
        error
            is UnavailableException
                or IOException
                or Orleans.Runtime.OrleansException
                or EnumerationAbortedException
                or TimeoutException;

    /// <summary>The tests of a module compile this file too, and add its services.</summary>
    partial void AddModule(IServiceCollection services);
}
