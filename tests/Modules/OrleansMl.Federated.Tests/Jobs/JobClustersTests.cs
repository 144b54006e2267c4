using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Tests.Updates;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Compares clustered jobs with a naive reference computation.</summary>
public sealed class JobClustersTests
{
    private const string Weight = "heads.y.0.weight";
    private const string Bias = "heads.y.0.bias";

    [Fact]
    public async Task Each_model_follows_its_own_devices_and_is_registered_separately()
    {
        var evaluator = new BiasEvaluator(right: 10);
        await using var world = await StartAsync(evaluator);
        await world.SubmitAsync(
            Spec(spec =>
                spec with
                {
                    Evaluation = new FederatedEvaluationSpec { Dataset = KnownNetwork.Dataset },
                }
            )
        );
        var open = await world.FindRoundAsync("phones");
        var begun = Read(world, open.Round.Base);
        await world.PlayAsync("phones", rounds: 2);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(
            [Weight, Bias, $"cluster/1/{Weight}", $"cluster/1/{Bias}"],
            open.Round.Plan.Model.Tensors.Select(tensor => tensor.Name)
        );
        Assert.NotNull(open.Round.Plan.Model.Network);
        // Device 2 takes the first model, 1 and 3 the second; a device's number is a tenth of its examples.
        double[] moved =
        [
            Enumerable.Range(1, 2).Sum(round => JobWorld.Change(2, round, 0)),
            Enumerable
                .Range(1, 2)
                .Sum(round =>
                    ((1 * JobWorld.Change(1, round, 0)) + (3 * JobWorld.Change(3, round, 0))) / 4
                ),
        ];
        var record = done.LastRound!;
        Assert.Equal(
            ["fashion-cluster-0@1", "fashion-cluster-1@1"],
            record.Versions.Select(version => version.ToString())
        );
        Assert.Equal(record.Versions[0], done.Version);
        for (var cluster = 0; cluster < 2; cluster++)
        {
            var version = await world
                .Cluster.Model($"fashion-cluster-{cluster}")
                .GetVersionAsync(1, GrainCluster.Cancel);
            var registered = Read(world, version!.Weights!.Value);
            Assert.Equal([Weight, Bias], registered.Tensors.Select(tensor => tensor.Name));
            foreach (var name in (string[])[Weight, Bias])
                Assert.Equal(
                    Value(begun, ClusterTensors.Prefix(cluster) + name) + moved[cluster],
                    Value(registered, name),
                    1e-6
                );
            // The model file has the same numbers, and its own score.
            Assert.Equal(TinyOnnx.Write(registered), world.Files.Bytes(version.Onnx));
            Assert.Equal(
                10 - Value(registered, Bias),
                version.Evaluations[0].Metrics["rmse"],
                1e-6
            );
            Assert.Equal("federated/phones/2", version.Lineage.Source);
        }
        Assert.Equal(
            (2 / 6.0, 4 / 6.0),
            (
                record.Result!.DeviceMetrics["cluster_0_share"],
                record.Result.DeviceMetrics["cluster_1_share"]
            )
        );
        // The job's own score is the better one's.
        Assert.Equal(
            record.Result.Clusters.Min(model => model.Evaluations[0].Metrics["rmse"]),
            record.Result.Evaluations[0].Metrics["rmse"]
        );
        // Two models in each round, and the start once.
        Assert.Equal(5, evaluator.Scored);
    }

    [Fact]
    public async Task An_update_that_changes_two_models_is_rejected()
    {
        await using var world = await StartAsync();
        await world.SubmitAsync(Spec());
        var round = (await world.FindRoundAsync("phones")).Round;
        var update = RoundsWorld.Write(Read(world, round.Base), _ => 0.5f, ("examples", "10"));

        var answer = await world.DriveAsync(
            world
                .Cluster.Inner.Silos[0]
                .ServiceProvider.GetRequiredService<IUpdateIntake>()
                .SubmitAsync(
                    new TaskClaims(
                        round.Job,
                        round.Round,
                        round.Plan.Revision,
                        1,
                        DateTimeOffset.MaxValue
                    ),
                    new UpdateBody
                    {
                        Content = ArtifactId.Of(update),
                        Bytes = update.Length,
                        Data = update,
                    },
                    GrainCluster.Cancel
                )
        );

        Assert.Equal(UpdateRefusals.Format, answer.Refusal);
        Assert.Contains("both model 0 and model 1", answer.Error);
    }

    [Fact]
    public async Task With_secure_aggregation_each_model_averages_over_all_devices_of_the_round()
    {
        await using var world = await StartAsync();
        await world.SubmitAsync(SecureJobTests.Spec("phones") with { Model = Spec().Model });
        using var fleet = await SecureJobTests.OpenAsync(world, "phones");
        var begun = Read(world, (await world.FindRoundAsync("phones")).Round.Base);
        await fleet.SendAllAsync();

        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        var all = fleet.Devices.Sum(device => (double)device.Weight);
        var last = Read(world, done.Base!.Value);
        string[] names = [Weight, Bias, $"cluster/1/{Weight}", $"cluster/1/{Bias}"];
        for (var i = 0; i < names.Length; i++)
            Assert.Equal(
                Value(begun, names[i])
                    + (fleet.Devices.Sum(device => device.Weight * (double)device.Change[i]) / all),
                Value(last, names[i]),
                2e-5
            );
        Assert.Equal(2, done.LastRound!.Versions.Count);
    }

    [Fact]
    public async Task A_job_whose_updates_exceed_the_gateway_limit_fails_before_its_first_round()
    {
        await using var world = await JobWorld.StartAsync(
            realWork: true,
            start: KnownNetwork.Weights,
            configure: services =>
                // One model's 8 bytes would fit.
                services.Configure<DeviceOptions>(options => options.MaxUpdateBytes = 12)
        );
        await world.SubmitAsync(Spec());

        var failed = await world.DriveAsync(WaitForFailureAsync(world));

        Assert.Contains("would be 16 bytes, but gateways accept at most 12", failed.Error);
        Assert.Contains("fewer models ('model.clusters')", failed.Error);
    }

    [Fact]
    public async Task The_number_of_models_cannot_change()
    {
        await using var world = await StartAsync();
        var job = await world.SubmitAsync(Spec());
        await world.FindRoundAsync("phones");
        var seen = (await world.Job("phones").GetAsync(GrainCluster.Cancel))!.Revision;

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            world
                .Job("phones")
                .ChangeAsync(
                    job.Spec with
                    {
                        Config = "changed",
                        Model = job.Spec.Model with { Clusters = 3 },
                    },
                    seen,
                    GrainCluster.Cancel
                )
        );

        Assert.Contains("model.clusters: cannot be changed from '2' to '3'", error.Message);
    }

    private static Task<JobWorld> StartAsync(IModelFileEvaluator? evaluator = null) =>
        JobWorld.StartAsync(realWork: true, start: KnownNetwork.Weights, configure: services =>
        {
            if (evaluator is not null)
                services.AddSingleton(evaluator);
        });

    private static FederatedSpec Spec(Func<FederatedSpec, FederatedSpec>? change = null) =>
        (change ?? (static spec => spec))(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Model = spec.Model with { Clusters = 2 },
                    Seed = 5,
                }
            )
        );

    private static async Task<FederatedJobSnapshot> WaitForFailureAsync(JobWorld world)
    {
        for (var seen = -1L; ; )
        {
            var now = await world.Job("phones").WaitAsync(seen, GrainCluster.Cancel);
            if (now!.Phase is FederatedJobPhase.Failed)
                return now;
            seen = now.Revision;
        }
    }

    private static double Value(SafetensorsFile file, string name) => file.Get(name).AsSingles()[0];

    private static SafetensorsFile Read(JobWorld world, ArtifactId weights) =>
        SafetensorsFile.Read(world.Files.Bytes(weights));
}
