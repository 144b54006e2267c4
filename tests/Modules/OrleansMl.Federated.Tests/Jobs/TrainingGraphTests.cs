using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Devices;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>When a job gets a training graph, and how long it keeps the files.</summary>
public sealed class TrainingGraphTests
{
    private const string Job = "phones";

    private readonly ScriptedPackages _packages = new();

    [Fact]
    public async Task A_configured_network_starts_without_a_graph_and_says_why()
    {
        await using var world = await StartAsync();

        await world.SubmitAsync(JobWorld.Spec(Job));

        var running = await world.WaitAsync(Job, FederatedJobPhase.Running);
        Assert.Null(running.Graph);
        Assert.Contains("No gradient for Hardmax", running.Notes![^1]);
    }

    [Fact]
    public async Task A_job_keeps_its_graph_when_resumed_and_only_the_devices_files_once_it_has_succeeded()
    {
        await using var world = await StartAsync();
        var package = _packages.Package = await CreatePackageAsync(world);
        var references = world
            .Cluster.Inner.Silos[0]
            .ServiceProvider.GetRequiredService<IArtifactReferences>();
        await world.SubmitAsync(
            JobWorld.Spec(Job, spec => spec with { Model = spec.Model with { Graph = true } })
        );
        var first = await world.FindRoundAsync(Job);

        await world.Job(Job).CancelAsync(GrainCluster.Cancel);
        _packages.Package = null;
        await world.Job(Job).ResumeAsync(GrainCluster.Cancel);
        Assert.True(await IsKeptAsync(package.Onnx));
        await world.PlayAsync(Job, rounds: 2, after: first.Round.Round);
        var done = await world.WaitAsync(Job, FederatedJobPhase.Succeeded);
        await world.UntilAsync(async () => !await IsKeptAsync(package.Onnx));

        var published = await PublishedModel.FindAsync(
            world.Cluster.Grains,
            Job,
            GrainCluster.Cancel
        );
        Assert.Equal(1_000 + (32 * 10), first.Round.Plan.Model.Graph!.MemoryBytes);
        Assert.Equal([package.Manifest.Sha256, done.Base!.Value], published!.Files);
        Assert.True(await IsKeptAsync(package.Manifest.Sha256));

        async Task<bool> IsKeptAsync(ArtifactId file) =>
            (await references.FindUnreferencedAsync([file], GrainCluster.Cancel)).Count == 0;
    }

    private static async Task<DevicePackage> CreatePackageAsync(JobWorld world)
    {
        var start = (await world.Cluster.Model("fashion").GetVersionAsync(1, GrainCluster.Cancel))!;
        var manifest = new DeviceFile { Sha256 = world.Files.Add([1]), Bytes = 1 };
        return new DevicePackage
        {
            Manifest = manifest,
            Files = [manifest],
            Weights = start.Weights!.Value,
            AllWeights = start.Weights.Value,
            Onnx = world.Files.Add([2]),
            Signature = start.Signature,
            Opset = 18,
            Operators = ["Add"],
            FixedBytes = 1_000,
            BytesPerExample = 10,
        };
    }

    private Task<JobWorld> StartAsync() =>
        JobWorld.StartAsync(realWork: true, configure: services =>
            services.AddSingleton<IDevicePackages>(_packages)
        );
}
