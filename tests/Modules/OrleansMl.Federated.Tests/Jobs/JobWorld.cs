using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.Federated.Tests.Updates;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Operations;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Silos with jobs, leaves and a directory; the test plays devices, which find open rounds as selectors do.</summary>
internal sealed class JobWorld : IAsyncDisposable
{
    // Longer than a job's retry delay.
    private const int PatientTicks = 6;

    /// <summary>The prefix of SCAFFOLD's control tensors.</summary>
    public const string Control = "control/";

    private readonly Parts _parts;
    private readonly Lock _clock = new();
    private Task _tick = Task.CompletedTask;
    private int _idleTicks;
    private int _selectors;

    private JobWorld(GrainCluster cluster, Parts parts) => (Cluster, _parts) = (cluster, parts);

    public GrainCluster Cluster { get; }

    /// <summary>Faults of ledger, history and registry; the cluster's own are those of states, rows and references.</summary>
    public FaultPlan Faults => _parts.Faults;

    public MemoryUpdateLedger Ledger => _parts.Ledger;

    public MemorySecureMessages Messages => _parts.Messages;

    public MemoryDeviceRegistry Devices => _parts.Devices!;

    public FolderArtifacts Files => _parts.Files;

    public ScriptedWork Work => _parts.Work!;

    public IFederatedDirectoryGrain Directory =>
        Cluster.Grains.GetGrain<IFederatedDirectoryGrain>(IFederatedDirectoryGrain.Key);

    /// <param name="realWork">Whether weights are really computed; else by <see cref="ScriptedWork"/>.</param>
    public static async Task<JobWorld> StartAsync(
        int silos = 1,
        bool realWork = false,
        SafetensorsFile? start = null,
        Action<IServiceCollection>? configure = null
    )
    {
        var parts = new Parts();
        GrainCluster? started = null;
        parts.Work = new ScriptedWork(() => started!.Grains);
        var cluster = await GrainCluster.StartAsync(
            services =>
            {
                // A job whose activation died is woken by its reminder: by the test's clock as well.
                services.AddKeyedSingleton<TimeProvider>(
                    Orleans.Reminders.ReminderTimeProviderNames.Reminders,
                    static (provider, _) =>
                        new ReminderClock(provider.GetRequiredService<TimeProvider>())
                );
                services.AddSingleton<IUpdateLedger>(parts.Ledger);
                services.AddSingleton<ISecureMessages>(parts.Messages);
                services.AddSingleton<IRoundHistory>(parts.History);
                services.AddSingleton<IDeviceRegistry>(provider =>
                    parts.GetOrCreateDevices(provider.GetRequiredService<TimeProvider>())
                );
                services.AddSingleton<IArtifactStore>(parts.Files);
                services.AddSingleton<ILocalArtifacts>(parts.Files);
                if (!realWork)
                    services.AddSingleton<IRoundWork>(parts.Work);
                configure?.Invoke(services);
            },
            [.. Enumerable.Repeat(new TestSilo("gateway,serve,train", ["cpu:0"]), silos)]
        );
        started = cluster;
        _ = cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<IDeviceRegistry>();
        parts.Ledger.Devices = parts.Devices;
        var world = new JobWorld(cluster, parts);
        var registration = TestModels.Registration("start");
        if (start == KnownNetwork.Weights)
            registration = registration with { Lineage = await KnownNetwork.ImportAsync(cluster) };
        start ??= new SafetensorsFile(
            [SafetensorsTensor.Of("w", [2], [1f, 2f])],
            new Dictionary<string, string>()
        );
        await cluster
            .Model("fashion")
            .RegisterVersionAsync(
                registration with
                {
                    Onnx = world.Files.Add(TinyOnnx.Write(start)),
                    Weights = world.Files.Add(RoundsWorld.Bytes(start)),
                },
                GrainCluster.Cancel
            );
        return world;
    }

    /// <summary>A job of two rounds with three devices each.</summary>
    public static FederatedSpec Spec(
        string name,
        Func<FederatedSpec, FederatedSpec>? change = null
    ) =>
        (change ?? (static spec => spec))(
            new FederatedSpec
            {
                Config = $"name: {name}",
                Name = name,
                Model = new FederatedModel
                {
                    Start = new ModelVersionId("fashion", 1),
                    RegisterAs = "fashion",
                },
                Cohort = new CohortSpec
                {
                    Size = 3,
                    Quorum = 2,
                    // The clock runs while tests wait; rounds that shall end by it say so.
                    Deadline = TimeSpan.FromDays(30),
                },
                Stop = new StoppingSpec { Rounds = 2 },
            }
        );

    public IFederatedJobGrain Job(string name) => Cluster.Grains.GetGrain<IFederatedJobGrain>(name);

    public Task<FederatedJobSnapshot> SubmitAsync(FederatedSpec spec) =>
        Job(spec.Name).SubmitAsync(spec, GrainCluster.Cancel);

    /// <summary>Submits until it is answered.</summary>
    public Task<FederatedJobSnapshot> SubmitUntilDoneAsync(FederatedSpec spec) =>
        DriveAsync(InsistAsync(() => SubmitAsync(spec)));

    /// <summary>An open round after a number, as a selector learns of it.</summary>
    public async Task<RoundOffer> FindRoundAsync(string job, int after = 0)
    {
        var silo = $"test-{Interlocked.Increment(ref _selectors)}";
        for (var seen = 0L; ; )
        {
            var report = new SelectorReport { Silo = silo, Seen = seen };
            var book = await DriveAsync(
                InsistAsync(() => Directory.WaitAsync(report, GrainCluster.Cancel))
            );
            seen = book.Revision;
            if (
                book.Offers.FirstOrDefault(open =>
                    open.Offer.Round.Job == job && open.Offer.Round.Round > after
                ) is
                { } found
            )
                return found.Offer;
        }
    }

    /// <summary>Picks a device's cluster.</summary>
    public static int Choose(RoundPlan round, long device) => (int)(device % round.Plan.Clusters);

    /// <summary>What a device changes a weight by.</summary>
    public static float Change(long device, int round, int i) =>
        MathF.Sin((device * 31) + (round * 7) + i) / device;

    /// <summary>A device's update for a round, sent until it is answered.</summary>
    public Task<UpdateResponse> SendAsync(RoundPlan round, long device, int silo = 0) =>
        DriveAsync(
            InsistAsync(async () =>
            {
                var update = RoundsWorld.Write(
                    new SafetensorsFile(
                        [
                            .. Tensors(round, ""),
                            .. round.Plan.Control ? Tensors(round, Control) : [],
                        ],
                        new Dictionary<string, string>()
                    ),
                    (name, i) =>
                        round.Plan.Clusters == 1
                        || IsOf(round.Plan.Clusters, Choose(round, device), name)
                            ? Change(device, round.Round, i)
                            : 0,
                    ("examples", $"{device * 10}"),
                    ("steps", "3"),
                    ("loss", "0.5")
                );
                return await Cluster
                    .Inner.Silos[silo]
                    .ServiceProvider.GetRequiredService<IUpdateIntake>()
                    .SubmitAsync(
                        new TaskClaims(
                            round.Job,
                            round.Round,
                            round.Plan.Revision,
                            device,
                            DateTimeOffset.MaxValue
                        ),
                        new UpdateBody
                        {
                            Content = ArtifactId.Of(update),
                            Bytes = update.Length,
                            Data = update,
                        },
                        GrainCluster.Cancel
                    );
            })
        );

    /// <summary>Runs the next rounds with devices 1 to <c>devices</c>.</summary>
    public async Task<int> PlayAsync(string job, int rounds, int devices = 3, int after = 0)
    {
        for (var i = 0; i < rounds; i++)
        {
            var offer = await FindRoundAsync(job, after);
            after = offer.Round.Round;
            for (var device = 1; device <= devices; device++)
                Assert.True((await SendAsync(offer.Round, device)).Accepted);
        }
        return after;
    }

    /// <summary>Advances the clock until the job meets the condition.</summary>
    public async Task<FederatedJobSnapshot> WaitAsync(
        string job,
        Func<FederatedJobSnapshot, bool> holds
    )
    {
        for (var seen = -1L; ; )
        {
            var now = await DriveAsync(
                InsistAsync(() => Job(job).WaitAsync(seen, GrainCluster.Cancel))
            );
            if (holds(now!))
                return now!;
            if (now!.Phase is FederatedJobPhase.Failed or FederatedJobPhase.Cancelled)
                Assert.Fail($"{job} is {now.Phase}: {now.Error ?? now.LastRound?.Error}");
            seen = now.Revision;
        }
    }

    public Task<FederatedJobSnapshot> WaitAsync(string job, FederatedJobPhase phase) =>
        WaitAsync(job, now => now.Phase == phase);

    /// <summary>
    /// Advances the clock while the silos are idle, until the task ends: by one second, or ten after ticks without progress. Concurrent callers
    /// share the clock.
    /// </summary>
    public async Task<T> DriveAsync<T>(Task<T> task)
    {
        while (!task.IsCompleted)
            await await Task.WhenAny(task, TickAsync());
        _idleTicks = 0;
        return await task;
    }

    /// <summary>Lets the clock run until something holds.</summary>
    public async Task UntilAsync(Func<Task<bool>> holds)
    {
        while (!await holds())
            await TickAsync();
        _idleTicks = 0;
    }

    private Task TickAsync()
    {
        lock (_clock)
            return _tick.IsCompletedSuccessfully ? _tick = PassAsync() : _tick;

        async Task PassAsync()
        {
            await Task.Delay(
                TimeSpan.FromMilliseconds(10),
                TimeProvider.System,
                GrainCluster.Cancel
            );
            await Cluster.Calls.QuietAsync();
            Cluster.Time.Advance(TimeSpan.FromSeconds(_idleTicks++ < PatientTicks ? 1 : 10));
        }
    }

    public async ValueTask DisposeAsync()
    {
        Faults.Disarm();
        Faults.Down = false;
        await Cluster.DisposeAsync();
        Files.Dispose();
    }

    private static bool IsOf(int clusters, int cluster, string name) =>
        cluster == 0
            ? !ClusterTensors.IsOther(name)
            : name.StartsWith(ClusterTensors.Prefix(cluster), StringComparison.Ordinal);

    private static IEnumerable<SafetensorsTensor> Tensors(RoundPlan round, string prefix) =>
        round.Plan.Model.Tensors.Select(tensor =>
            SafetensorsTensor.Of(
                prefix + tensor.Name,
                tensor.Shape,
                new float[tensor.Shape.Aggregate(1, static (n, d) => n * (int)d)]
            )
        );

    private static async Task<T> InsistAsync<T>(Func<Task<T>> call)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (Exception error) when (GrainCluster.IsTransient(error))
            {
                await Task.Delay(
                    TimeSpan.FromMilliseconds(50),
                    TimeProvider.System,
                    GrainCluster.Cancel
                );
            }
        }
    }

    private sealed class Parts
    {
        private readonly Lock _lock = new();

        public Parts()
        {
            Ledger = new MemoryUpdateLedger(Faults);
            Messages = new MemorySecureMessages(Faults);
            History = new MemoryRoundHistory(Faults);
        }

        public FaultPlan Faults { get; } = new();

        public MemoryUpdateLedger Ledger { get; }

        public MemorySecureMessages Messages { get; }

        public MemoryRoundHistory History { get; }

        public MemoryDeviceRegistry? Devices { get; set; }

        public FolderArtifacts Files { get; } = new();

        public ScriptedWork? Work { get; set; }

        /// <summary>Silos start concurrently, and must share one registry.</summary>
        public MemoryDeviceRegistry GetOrCreateDevices(TimeProvider time)
        {
            lock (_lock)
                return Devices ??= new MemoryDeviceRegistry(Faults, time);
        }
    }
}
