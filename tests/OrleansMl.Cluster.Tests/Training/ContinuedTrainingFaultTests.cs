using System.Text.Json;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Training;

[Trait("category", "cluster")]
public sealed class ContinuedTrainingFaultTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private const int Events = 6_000;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Silos_that_are_killed_neither_skip_nor_repeat_an_event()
    {
        await cluster.Client.Topics.PutAsync("moons", new TopicSpec { Partitions = 1 }, Token);
        var random = new Random(3);
        await PublishAsync(random, Events / 2);
        var run = await SubmitAsync("events-killed", Online);
        var seen = await cluster.WatchAsync(run, snapshot => snapshot.Checkpoints.Count > 0);
        output.WriteLine($"killed at event {seen.Progress?.Step}");
        await cluster.Script.RunAsync("kill", ClusterFixture.SiloOf(seen));
        await cluster.WatchAsync(run, snapshot =>
            snapshot is { Attempt: 2, Phase: TrainingRunPhase.Running }
        );
        // However fast the machine, there was something left to learn.
        await PublishAsync(random, Events / 2);
        var ended = await cluster.WatchAsync(run, snapshot => snapshot.EndedAt is not null);
        await cluster.Script.RunAsync("scale", "3");
        var undisturbed = await cluster.WatchAsync(
            await SubmitAsync("events-undisturbed", Online),
            snapshot => snapshot.EndedAt is not null
        );

        Assert.Equal(TrainingRunPhase.Succeeded, ended.Phase);
        Assert.Equal(2, ended.Attempt);
        Assert.Equal(Events, ended.Evaluations[0].Examples);
        Assert.Equal(
            undisturbed.Evaluations[0].Metrics["accuracy"],
            ended.Evaluations[0].Metrics["accuracy"]
        );
        Assert.Equal(undisturbed.Weights, ended.Weights);

        var history = await cluster.Client.Models.GetHistoryAsync(
            "moons-live",
            cancellationToken: Token
        );
        Assert.True(history.Versions[0] is { IsScoredOnEvents: true, Parts: [] });
    }

    [Fact]
    public async Task A_distributed_run_survives_the_loss_of_its_leader_and_then_of_a_follower()
    {
        var run = await SubmitAsync(
            "shared",
            ClusterFixture.Config.Replace(
                "trainer:",
                "workers: { count: 3, steps: 200 }\ntrainer:",
                StringComparison.Ordinal
            )
        );
        var seen = await cluster.WatchAsync(run, snapshot =>
            snapshot.Phase == TrainingRunPhase.Running && snapshot.Progress?.Step > 300
        );
        var leader = ClusterFixture.SiloOf(seen);
        output.WriteLine($"the leader {leader} is killed at step {seen.Progress?.Step}");
        await cluster.Script.RunAsync("kill", leader);

        // The parts of the first attempt hold both remaining slots until they end.
        var resumed = await cluster.AtWorkAsync(run, after: 1);
        var other = Enumerable
            .Range(1, 3)
            .Select(number => $"silo-{number}")
            .Single(silo => silo != leader && silo != ClusterFixture.SiloOf(resumed));
        output.WriteLine($"the follower {other} is killed at step {resumed.Progress?.Step}");
        await cluster.Script.RunAsync("kill", other);

        var ended = await cluster.WatchAsync(run, snapshot => snapshot.EndedAt is not null);
        await cluster.Script.RunAsync("scale", "3");

        Assert.Equal(TrainingRunPhase.Succeeded, ended.Phase);
        Assert.Equal(2, ended.Attempt);
        Assert.Contains(ended.Notes, note => note.Contains("2 of the 3 requested workers"));
        var accuracy = ended.Evaluations.Single(e => e.Split == "test").Metrics["accuracy"];
        Assert.True(accuracy > 0.95, $"{accuracy}");
    }

    private const string Online = $$"""
        model: moons-live
        dataset: {{ClusterFixture.Dataset}}@1
        input_features: [{ name: x, type: number }, { name: y, type: number }]
        output_features: [{ name: side, type: category }]
        combiner: { hidden: [16] }
        online: { topic: moons, events: 6000, version_every: 2000 }
        checkpoints: { every_steps: 1000 }
        """;

    private async Task PublishAsync(Random random, int count)
    {
        foreach (var chunk in Enumerable.Range(0, count).Chunk(1_000))
            await cluster.Client.Topics.PublishAsync(
                "moons",
                [
                    .. chunk.Select(_ => new EventRequest
                    {
                        Id = $"{Guid.NewGuid():N}",
                        Key = "all",
                        Data = JsonSerializer.SerializeToElement(Moon(random)),
                    }),
                ],
                Token
            );
    }

    private static object Moon(Random random)
    {
        var upper = random.Next(2) == 0;
        var angle = Math.PI * random.NextDouble();
        return new
        {
            x = upper ? Math.Cos(angle) : 1 - Math.Cos(angle),
            y = upper ? Math.Sin(angle) : 0.5 - Math.Sin(angle),
            side = upper ? "upper" : "lower",
        };
    }

    private async Task<TrainingRunId> SubmitAsync(string id, string config)
    {
        var run = new TrainingRunId(id);
        await cluster.Client.Runs.SubmitAsync(config, run, Token);
        return run;
    }
}
