using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Tests.Updates;
using OrleansMl.Federated.Updates;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Jobs;

/// <summary>Compares complete jobs with a naive reference computation.</summary>
public sealed class JobStrategiesTests
{
    [Fact]
    public async Task Scaffold_moves_weights_and_control_by_their_means_and_registers_the_weights_alone()
    {
        await using var world = await JobWorld.StartAsync(
            realWork: true,
            start: KnownNetwork.Weights
        );
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec => spec with { Strategy = new() { Type = "scaffold" } })
        );
        await world.PlayAsync("phones", rounds: 2);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        // Devices 1 to 3 are the entire population. Each tensor has one value, and its control variate has the same delta.
        var moved = Enumerable.Range(1, 2).Sum(Mean);
        var last = Read(world, done.Base);
        Assert.Equal(1 + moved, last.Get("heads.y.0.weight").AsSingles()[0], 1e-6);
        Assert.Equal(2 + moved, last.Get("heads.y.0.bias").AsSingles()[0], 1e-6);
        Assert.Equal(moved, last.Get($"{JobWorld.Control}heads.y.0.weight").AsSingles()[0], 1e-6);
        var version = await world.Cluster.Model("fashion").GetVersionAsync(2, GrainCluster.Cancel);
        var registered = Read(world, version!.Weights);
        Assert.Equal(
            KnownNetwork.Weights.Tensors.Select(tensor => tensor.Name),
            registered.Tensors.Select(tensor => tensor.Name)
        );
        Assert.All(registered.Tensors, tensor =>
            Assert.Equal(last.Get(tensor.Name).AsSingles()[0], tensor.AsSingles()[0])
        );

        static double Mean(int round) =>
            Enumerable.Range(1, 3).Average(device => JobWorld.Change(device, round, 0));
    }

    [Fact]
    public async Task A_job_continues_from_another_jobs_version_with_devices_that_use_their_own_trainer()
    {
        await using var world = await JobWorld.StartAsync(
            realWork: true,
            start: KnownNetwork.Weights
        );
        await world.SubmitAsync(
            JobWorld.Spec("first", spec => spec with { Stop = new() { Rounds = 1 } })
        );
        var first = await world.FindRoundAsync("first");
        await world.PlayAsync("first", rounds: 1);
        var made = (await world.WaitAsync("first", FederatedJobPhase.Succeeded)).Version;

        await world.SubmitAsync(
            JobWorld.Spec("next", spec => spec with { Model = spec.Model with { Start = made } })
        );
        var next = await world.FindRoundAsync("next");

        Assert.NotNull(first.Round.Plan.Model.Network);
        Assert.Equal(first.Round.Plan.Model.Network.Layers, next.Round.Plan.Model.Network!.Layers);
        var version = await world
            .Cluster.Model("fashion")
            .GetVersionAsync(made!.Value.Version, GrainCluster.Cancel);
        Assert.Equal(KnownNetwork.Dataset, version!.Lineage.Dataset);
        Assert.Equal("federated/first/1", version.Lineage.Source);
    }

    [Fact]
    public async Task Weights_that_stay_on_the_devices_are_unchanged_on_the_server()
    {
        await using var world = await JobWorld.StartAsync(
            realWork: true,
            start: KnownNetwork.Weights
        );
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Model = spec.Model with { Personal = ["heads.*.bias"] },
                }
            )
        );
        var open = await world.FindRoundAsync("phones");
        await world.PlayAsync("phones", rounds: 2);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(
            ["heads.y.0.weight"],
            open.Round.Plan.Model.Tensors.Select(tensor => tensor.Name)
        );
        Assert.NotNull(open.Round.Plan.Model.Network);
        var last = Read(world, done.Base);
        Assert.Equal(2, last.Get("heads.y.0.bias").AsSingles()[0]);
        Assert.NotEqual(1, last.Get("heads.y.0.weight").AsSingles()[0]);
    }

    [Fact]
    public async Task A_buffered_job_gives_less_weight_to_updates_from_older_weights()
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        await world.SubmitAsync(JobWorld.Spec("phones", spec => spec with { Strategy = new()
                    {
                        Type = "fedbuff",
                    }, Stop = new() { Rounds = 2 } }));
        var first = await world.FindRoundAsync("phones");
        await world.PlayAsync("phones", rounds: 1);
        var second = await world.FindRoundAsync("phones", after: 1);
        Assert.True((await world.SendAsync(first.Round, 9)).Accepted);
        Assert.True((await world.SendAsync(second.Round, 1)).Accepted);
        Assert.True((await world.SendAsync(second.Round, 2)).Accepted);

        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        for (var i = 0; i < 2; i++)
        {
            var expected =
                1
                + i
                + ((Change(1, 1) + Change(2, 1) + Change(3, 1)) / 3)
                + (((Change(9, 1) / Math.Sqrt(2)) + Change(1, 2) + Change(2, 2)) / 3);
            Assert.Equal(expected, Read(world, done.Base).Get("w").AsSingles()[i], 1e-6);

            double Change(int device, int round) => JobWorld.Change(device, round, i);
        }
    }

    [Fact]
    public async Task With_memory_durability_updates_are_written_when_their_leaf_is_sealed()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(InMemory("phones"));
        var round = (await world.FindRoundAsync("phones")).Round;
        Assert.True((await world.SendAsync(round, 1)).Accepted);
        Assert.True((await world.SendAsync(round, 1)).Accepted);
        Assert.True((await world.SendAsync(round, 2)).Accepted);
        Assert.Empty(world.Ledger.Of("phones", 1));

        Assert.True((await world.SendAsync(round, 3)).Accepted);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(3, done.LastRound!.Accepted);
        Assert.Equal([1, 2, 3], world.Ledger.Of("phones", 1).Select(update => update.Device));
        // The same sum as where each is written at once.
        await world.SubmitAsync(InMemory("others") with { Durability = UpdateDurability.Group });
        await world.PlayAsync("others", rounds: 1);
        Assert.Equal(
            (await world.WaitAsync("others", FederatedJobPhase.Succeeded)).Base,
            done.Base
        );
    }

    [Fact]
    public async Task With_memory_durability_a_dead_leaf_loses_its_updates_and_the_round_continues()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(InMemory("phones"));
        var round = (await world.FindRoundAsync("phones")).Round;
        Assert.True((await world.SendAsync(round, 1)).Accepted);

        await world.Cluster.DeactivateAsync(
            world.Cluster.Grains.GetGrain<IRoundLeafGrain>(RoundLeaves.Key("phones", 1, 0))
        );
        foreach (var device in (long[])[2, 3, 4])
            Assert.True((await world.SendAsync(round, device)).Accepted);
        var done = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        Assert.Equal(3, done.LastRound!.Accepted);
        Assert.Equal([2, 3, 4], world.Ledger.Of("phones", 1).Select(update => update.Device));
    }

    [Fact]
    public async Task Self_selected_devices_sit_out_after_a_round_in_which_they_counted()
    {
        await using var world = await JobWorld.StartAsync();
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Cohort = spec.Cohort with { SitOutRounds = 1 },
                    Stop = new() { Rounds = 3 },
                }
            )
        );
        var resting = new List<long[]>();
        for (var round = 1; round <= 3; round++)
        {
            var offer = await world.FindRoundAsync("phones", after: round - 1);
            resting.Add(DeviceNumbers.Unpack(offer.Resting.Span));
            for (var device = 1; device <= 3; device++)
                Assert.True((await world.SendAsync(offer.Round, (round * 10) + device)).Accepted);
        }

        Assert.Equal(
            [
                [],
                [11, 12, 13],
                [21, 22, 23],
            ],
            resting
        );
    }

    private static FederatedSpec InMemory(string name) =>
        JobWorld.Spec(name, static spec => spec with { Durability = UpdateDurability.Memory, Stop =
                    new() { Rounds = 1 } });

    private static SafetensorsFile Read(JobWorld world, ArtifactId? weights) =>
        SafetensorsFile.Read(world.Files.Bytes(weights!.Value));
}
