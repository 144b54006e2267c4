using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.Federated.Updates;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Grains.Tests.Serving;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Operations;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Silos, a ledger and a store, with a scripted job and devices.</summary>
internal sealed class RoundsWorld : IAsyncDisposable
{
    public const string Job = "phones";

    private RoundsWorld(GrainCluster cluster, Parts parts) => (Cluster, _parts) = (cluster, parts);

    private readonly Parts _parts;

    public GrainCluster Cluster { get; }

    public FaultPlan Faults => _parts.Faults;

    public MemoryUpdateLedger Ledger => _parts.Ledger;

    public MemoryDeviceRegistry Devices => _parts.Devices!;

    public FolderArtifacts Files => _parts.Files;

    public ScriptedJob Script => _parts.Script;

    public FederatedSpec Spec { get; private set; } = null!;

    public PreparedModel Model { get; private set; } = null!;

    public RoundPlan Plan { get; private set; } = null!;

    public ArtifactId? State { get; private set; }

    /// <summary>Starts silos and prepares a job.</summary>
    /// <param name="weights">What the first round begins with.</param>
    /// <param name="evaluator">Scores models; the start is then a <see cref="KnownNetwork"/>.</param>
    public static async Task<RoundsWorld> StartAsync(
        int silos,
        SafetensorsFile weights,
        Func<FederatedSpec, FederatedSpec>? change = null,
        Action<FederatedOptions>? options = null,
        IModelFileEvaluator? evaluator = null
    )
    {
        var parts = new Parts();
        var cluster = await GrainCluster.StartAsync(
            services =>
            {
                services.AddSingleton<IUpdateLedger>(parts.Ledger);
                services.AddSingleton<ISecureMessages>(parts.Messages);
                services.AddSingleton<IDeviceRegistry>(provider =>
                    parts.Devices ??= new MemoryDeviceRegistry(
                        parts.Faults,
                        provider.GetRequiredService<TimeProvider>()
                    )
                );
                services.AddSingleton<IArtifactStore>(parts.Files);
                services.AddSingleton<ILocalArtifacts>(parts.Files);
                services.AddSingleton<IOutgoingGrainCallFilter>(parts.Script);
                services.AddFederatedRounds();
                if (options is not null)
                    services.Configure(options);
                if (evaluator is not null)
                    services.AddSingleton(evaluator);
            },
            [.. Enumerable.Repeat(new TestSilo("gateway,serve,train", ["cpu:0"]), silos)]
        );
        _ = cluster.Inner.Silos[0].ServiceProvider.GetRequiredService<IDeviceRegistry>();
        var world = new RoundsWorld(cluster, parts);
        var lineage = evaluator is null ? null : await KnownNetwork.ImportAsync(cluster);
        await world.PrepareAsync(weights, change ?? (static spec => spec), lineage);
        return world;
    }

    /// <summary>Opens the next round.</summary>
    /// <param name="leaves">Grains that take its updates.</param>
    /// <param name="from">The weights that it begins with; null: the start's.</param>
    /// <param name="clip">The norm to which updates are clipped; 0: they are not.</param>
    /// <param name="previous">The weights that the round before began with.</param>
    /// <param name="median">The median norm of its updates.</param>
    public async Task<RoundPlan> OpenAsync(
        int leaves = 1,
        ArtifactId? from = null,
        double clip = 0,
        ArtifactId? previous = null,
        double median = 0
    )
    {
        Plan = new RoundPlan
        {
            Job = Job,
            Round = (Plan?.Round ?? 0) + 1,
            Plan = new DevicePlan
            {
                Revision = 1,
                Model = Model.Model,
                Work = new DeviceWork
                {
                    Batch = Spec.Work.Batch,
                    LearningRate = Spec.Work.LearningRate,
                    MaxExamples = Spec.Work.MaxExamples,
                },
                Secure = Spec.Secure,
            },
            Base = from ?? Model.Base,
            BaseBytes = Model.BaseBytes,
            Layout = Model.Layout,
            Leaves = leaves,
            Size = Spec.Cohort.Size,
            Target = Spec.Cohort.Size,
            Quorum = Spec.Cohort.Quorum,
            OpenedAt = Cluster.Time.GetUtcNow(),
            Deadline = Cluster.Time.GetUtcNow() + Spec.Cohort.Deadline,
            ScaleBits = RoundScale.Bits(Spec),
            ClipNorm = clip,
            Durability = Spec.Durability,
        };
        await Ledger.OpenAsync(Job, Plan.Round, leaves, GrainCluster.Cancel);
        Script.Rounds[Plan.Round] = new RoundBrief
        {
            Plan = Plan,
            Spec = Spec,
            Oldest = Plan.Round,
            PreviousBase = previous,
            MedianNorm = median,
        };
        Script.Open = Plan.Round;
        return Plan;
    }

    /// <summary>A device's update, as it is sent.</summary>
    public static byte[] Write(
        SafetensorsFile weights,
        Func<int, float> value,
        params (string Key, string Value)[] metadata
    ) => Write(weights, (_, i) => value(i), metadata);

    /// <summary>The same, with other values for each tensor.</summary>
    public static byte[] Write(
        SafetensorsFile weights,
        Func<string, int, float> value,
        params (string Key, string Value)[] metadata
    ) =>
        Bytes(
            new SafetensorsFile(
                [
                    .. weights.Tensors.Select(tensor =>
                        SafetensorsTensor.Of(
                            tensor.Name,
                            tensor.Shape,
                            [
                                .. Enumerable
                                    .Range(0, tensor.AsSingles().Length)
                                    .Select(i => value(tensor.Name, i)),
                            ]
                        )
                    ),
                ],
                metadata.ToDictionary(static m => m.Key, static m => m.Value)
            )
        );

    public static byte[] Bytes(SafetensorsFile file)
    {
        using var folder = new RoundFolder();
        file.Write(folder.File("tensors"));
        return File.ReadAllBytes(folder.File("tensors"));
    }

    /// <summary>Sends an update to a silo's gateway.</summary>
    public async Task<UpdateResponse> SendAsync(
        long device,
        byte[] update,
        int silo = 0,
        int? round = null
    )
    {
        // As the gateway's, the memory is used for something else when the call is over.
        var memory = update.ToArray();
        try
        {
            return await Of<IUpdateIntake>(silo)
                .SubmitAsync(
                    new TaskClaims(Job, round ?? Plan.Round, 1, device, DateTimeOffset.MaxValue),
                    new UpdateBody
                    {
                        Content = ArtifactId.Of(update),
                        Bytes = update.Length,
                        Data = memory,
                    },
                    GrainCluster.Cancel
                );
        }
        finally
        {
            MemoryMarshal
                .Cast<byte, float>(memory.AsSpan()[..(memory.Length / 4 * 4)])
                .Fill(float.NaN);
        }
    }

    /// <summary>Calls <see cref="SendAsync"/> and retries on retryable errors, as a device does.</summary>
    public async Task<UpdateResponse> InsistAsync(long device, byte[] update, int silo)
    {
        while (true)
        {
            try
            {
                return await SendAsync(device, update, silo);
            }
            catch (UnavailableException)
            {
                await Task.Delay(
                    TimeSpan.FromMilliseconds(50),
                    TimeProvider.System,
                    GrainCluster.Cancel
                );
            }
        }
    }

    /// <summary>Ends the open round: all its leaves' results.</summary>
    public async Task<IReadOnlyList<LeafResult>> SealAsync()
    {
        var results = new List<LeafResult>();
        for (var leaf = 0; leaf < Plan.Leaves; leaf++)
        {
            var told = Script.SealedAsync(Plan.Round, leaf);
            while (!told.IsCompleted)
            {
                // Like the job, retry from a live silo until the result arrives.
                try
                {
                    await Leaf(leaf).SealAsync(GrainCluster.Cancel);
                }
                catch (Exception error) when (GrainCluster.IsTransient(error)) { }
                await Task.WhenAny(
                    told,
                    Task.Delay(
                        TimeSpan.FromMilliseconds(50),
                        TimeProvider.System,
                        GrainCluster.Cancel
                    )
                );
            }
            results.Add(await told);
        }
        return results;
    }

    /// <summary>Makes the open round's next weights.</summary>
    public async Task<CombinedRound> CombineAsync(
        IReadOnlyList<LeafResult> leaves,
        bool register = false,
        int silo = 0
    )
    {
        Of<IRoundWork>(silo).Combine(Ask(leaves, register));
        var (done, failed) = (Script.CombinedAsync(Plan.Round), Script.FailedAsync(Plan.Round));
        if (await Task.WhenAny(done, failed) == failed)
            Assert.Fail((await failed).Error);
        var result = await done;
        State = result.ServerState;
        return result;
    }

    public CombineRound Ask(IReadOnlyList<LeafResult> leaves, bool register = false) =>
        new()
        {
            Round = Plan,
            Spec = Spec,
            Leaves = leaves,
            ServerState = State,
            Start = Model.Start,
            Register = register,
        };

    public IRoundLeafGrain Leaf(int leaf) =>
        Of<IGrainFactory>(0).GetGrain<IRoundLeafGrain>(RoundLeaves.Key(Job, Plan.Round, leaf));

    /// <summary>Kills the silo on which a leaf lives.</summary>
    public async Task KillHostAsync(int leaf)
    {
        // Use a live silo: the client's gateway may already be dead.
        var host = await GrainCluster.RetryAsync(async () =>
            await Of<IGrainFactory>(0)
                .GetGrain<IManagementGrain>(0)
                .GetActivationAddress(Leaf(leaf), GrainCluster.Cancel)
        );
        await Cluster.Inner.KillSiloAsync(
            Cluster.Inner.Silos.Single(silo => silo.SiloAddress.Equals(host)),
            GrainCluster.Cancel
        );
    }

    public T Of<T>(int silo)
        where T : notnull => Cluster.Inner.Silos[silo].ServiceProvider.GetRequiredService<T>();

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        Files.Dispose();
    }

    private async Task PrepareAsync(
        SafetensorsFile weights,
        Func<FederatedSpec, FederatedSpec> change,
        ModelLineage? lineage
    )
    {
        var start = TestModels.Registration("start");
        var version = await Cluster
            .Model("fashion")
            .RegisterVersionAsync(
                start with
                {
                    Lineage = lineage ?? start.Lineage,
                    Onnx = Files.Add(TinyOnnx.Write(weights)),
                    Weights = Files.Add(Bytes(weights)),
                },
                GrainCluster.Cancel
            );
        Spec = change(
            new FederatedSpec
            {
                Config = "",
                Name = Job,
                Model = new FederatedModel { Start = version.Id, RegisterAs = "fashion" },
                Cohort = new CohortSpec { Size = 10, Quorum = 2 },
                Stop = new StoppingSpec { Rounds = 2 },
            }
        );
        Of<IRoundWork>(0).Prepare(new PreparationSpec { Job = Job, Spec = Spec });
        var (done, failed) = (Script.PreparedAsync(), Script.FailedAsync(0));
        if (await Task.WhenAny(done, failed) == failed)
            Assert.Fail((await failed).Error);
        Model = await done;
    }

    private sealed class Parts
    {
        public Parts() =>
            (Ledger, Messages) = (new MemoryUpdateLedger(Faults), new MemorySecureMessages(Faults));

        public FaultPlan Faults { get; } = new();

        public MemoryUpdateLedger Ledger { get; }

        public MemorySecureMessages Messages { get; }

        public MemoryDeviceRegistry? Devices { get; set; }

        public FolderArtifacts Files { get; } = new();

        public ScriptedJob Script { get; } = new();
    }
}
