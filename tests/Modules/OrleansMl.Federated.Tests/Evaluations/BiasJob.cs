using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Tests.Jobs;
using OrleansMl.Federated.Tests.Updates;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Evaluations;

/// <summary>A job whose one device sets the bias of <see cref="KnownNetwork"/>, and scores it as the prediction. Version 1 predicts 2.</summary>
internal sealed class BiasJob(JobWorld world, VersionPackages packages) : IAsyncDisposable
{
    public const string Name = "phones";
    public const string ModelName = "fashion";

    /// <summary>The right prediction on the central dataset.</summary>
    public const float CentralTarget = 6;

    private const string Bias = "heads.y.0.bias";
    private const int HeldOutExamples = 100;

    private int _round;
    private int _moves;

    public JobWorld World => world;

    public IEnumerable<int> Packaged => packages.Built;

    private IModelGrain Model => world.Cluster.Model(ModelName);

    private IServiceProvider Services => world.Cluster.Inner.Silos[0].ServiceProvider;

    public static async Task<BiasJob> CreateAsync()
    {
        var packages = new VersionPackages();
        var world = await JobWorld.StartAsync(
            realWork: true,
            start: KnownNetwork.Weights,
            configure: services =>
                services
                    .AddSingleton<IDevicePackages>(packages)
                    .AddSingleton<IModelFileEvaluator>(new BiasEvaluator(CentralTarget))
        );
        var job = new BiasJob(world, packages);
        await job.AddPackageAsync(version: 1);
        return job;
    }

    public Task<FederatedJobSnapshot> SubmitAsync(
        string evaluation,
        string rule,
        int rounds = 100,
        string name = Name
    )
    {
        _round = 0;
        return ActivatorUtilities
            .GetServiceOrCreateInstance<FederatedSubmission>(Services)
            .SubmitAsync(
                $$"""
                name: {{name}}
                model: { start: fashion, register_every: 1 }
                cohort: { size: 1, quorum: 1, deadline_seconds: 86400 }
                strategy: { type: fedavg }
                evaluation: { {{evaluation}} }
                secure: { enabled: false }
                stop: { rounds: {{rounds}} }
                promotion: { when: ["{{rule}}"] }
                """,
                require: _ => { },
                by: "a test",
                GrainCluster.Cancel
            );
    }

    /// <summary>Registers a version that was trained elsewhere, and whose stored error is 0.</summary>
    /// <param name="graph">Versions with another number than 0 need a graph of their own.</param>
    public async Task<int> RegisterAsync(float bias, byte graph = 0)
    {
        var first = await GetVersionAsync(1);
        var weights = new SafetensorsFile([
            KnownNetwork.Weights.Tensors[0],
            SafetensorsTensor.Of(Bias, [1], [bias]),
        ]);
        var version = await Model.RegisterVersionAsync(
            new ModelRegistration
            {
                CommandId = $"central {bias}",
                Onnx = world.Files.Add(TinyOnnx.Write(weights)),
                Weights = world.Files.Add(RoundsWorld.Bytes(weights)),
                Signature = first.Signature,
                Lineage = first.Lineage,
                Evaluations =
                [
                    new Evaluation
                    {
                        Split = "test",
                        Examples = 1,
                        Metrics = new Dictionary<string, double> { ["rmse"] = 0 },
                    },
                ],
            },
            GrainCluster.Cancel
        );
        AddPackage(version, graph);
        return version.Id.Version;
    }

    public async Task AddPackageAsync(int version) =>
        AddPackage(await GetVersionAsync(version), graph: 0);

    public Task SetChampionAsync(int version, bool resume = false) =>
        Model.MoveAliasAsync(
            new()
            {
                CommandId = $"move {++_moves}",
                Alias = "champion",
                Version = version,
                Resume = resume,
            },
            GrainCluster.Cancel
        );

    public async Task<float> GetChampionBiasAsync()
    {
        var champion = await Model.ResolveAsync("champion", GrainCluster.Cancel);
        return BiasOf((await GetVersionAsync(champion!.Value)).Weights!.Value);
    }

    public async Task<FederatedJobSnapshot> TrainAsync(float bias, string name = Name)
    {
        var round = await FindRoundAsync(name);
        var change = bias - BiasOf(round.Base);
        return await SendAsync(
            round,
            RoundsWorld.Write(
                KnownNetwork.Weights,
                (tensor, _) => tensor == Bias ? change : 0,
                ("examples", "1")
            )
        );
    }

    public async Task<FederatedJobSnapshot> EvaluateAsync(float target, string name = Name)
    {
        var round = await FindRoundAsync(name);
        var measure = round.Plan.Measure!;
        List<double[]> outputs =
        [
            [BiasOf(round.Base)],
        ];
        if (measure.Scoring!.Compared is { } compared)
            outputs.Add([BiasOf(compared.Sha256)]);

        var sums = new MeasurementSums(measure, HeldOutExamples);
        foreach (var _ in sums.Chosen)
            sums.AddOutputs(target, outputs);

        var file = new SafetensorsFile(
            [SafetensorsTensor.Of(DeviceMeasurement.Tensor, [measure.Length], sums.ToValues())],
            new Dictionary<string, string> { ["examples"] = "1" }
        );
        return await SendAsync(round, RoundsWorld.Bytes(file));
    }

    public async Task<FederatedJobSnapshot> PlayAsync(float bias, float target, string name = Name)
    {
        await TrainAsync(bias, name);
        return await EvaluateAsync(target, name);
    }

    public async Task<RoundPlan> FindRoundAsync(string name = Name) =>
        (await world.FindRoundAsync(name, _round)).Round;

    public ValueTask DisposeAsync() => world.DisposeAsync();

    private async Task<ModelVersionSnapshot> GetVersionAsync(int version) =>
        (await Model.GetVersionAsync(version, GrainCluster.Cancel))!;

    private float BiasOf(ArtifactId weights) =>
        SafetensorsFile.Read(world.Files.Bytes(weights)).Get(Bias).AsSingles()[0];

    private async Task<FederatedJobSnapshot> SendAsync(RoundPlan round, byte[] update)
    {
        _round = round.Round;
        var claims = new TaskClaims(
            round.Job,
            round.Round,
            round.Plan.Revision,
            1,
            DateTimeOffset.MaxValue
        );
        var body = new UpdateBody
        {
            Content = ArtifactId.Of(update),
            Bytes = update.Length,
            Data = update,
        };
        var response = await world.DriveAsync(
            Services
                .GetRequiredService<IUpdateIntake>()
                .SubmitAsync(claims, body, GrainCluster.Cancel)
        );
        Assert.Null(response.Refusal);

        var job = await world.WaitAsync(round.Job, now => now.LastRound?.Round == round.Round);
        Assert.Null(job.LastRound!.Error);
        return job;
    }

    private void AddPackage(ModelVersionSnapshot version, byte graph)
    {
        var file = AddFile([graph]);
        var manifest = new DeviceManifest
        {
            Training = file,
            Evaluation = file,
            Inference = file,
            Parameters = [],
            Inputs = [],
            Targets = [new() { Name = "y", Tensor = "y" }],
        };
        var stored = AddFile(JsonSerializer.SerializeToUtf8Bytes(manifest, ContractsJson.Options));
        packages.Known[version.Id] = new DevicePackage
        {
            Manifest = stored,
            Files = [stored, file],
            Weights = version.Weights!.Value,
            AllWeights = version.Weights.Value,
            Onnx = version.Onnx,
            Signature = version.Signature,
            Opset = 18,
            Operators = ["Add"],
            FixedBytes = 1,
            BytesPerExample = 1,
        };
    }

    private DeviceFile AddFile(byte[] content) =>
        new() { Sha256 = world.Files.Add(content), Bytes = content.Length };
}
