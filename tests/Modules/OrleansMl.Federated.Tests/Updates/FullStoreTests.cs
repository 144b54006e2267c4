using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Tests.Jobs;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Tests ending a round while the artifact store is full.</summary>
public sealed class FullStoreTests
{
    // The sum of a mean is stored when a leaf is sealed; a median's first file is that of the next weights.
    [Theory]
    [InlineData("mean")]
    [InlineData("median")]
    public async Task A_round_waits_for_as_long_as_the_store_is_full(string rule)
    {
        await using var world = await JobWorld.StartAsync(realWork: true);
        var expected = await RunAsync(world, "undisturbed", rule);
        await world.SubmitAsync(Spec("phones", rule));
        var round = (await world.FindRoundAsync("phones")).Round;
        world.Files.IsFull = true;
        for (var device = 1; device <= 3; device++)
            Assert.True((await world.SendAsync(round, device)).Accepted);

        // More attempts than other failures are allowed.
        var left = new FederatedOptions().MaxWorkAttempts + 10;
        var tried = new TaskCompletionSource<bool>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        world.Files.Patience = () =>
        {
            if (Interlocked.Decrement(ref left) < 0)
                tried.TrySetResult(true);
            return Task.CompletedTask;
        };
        await world.DriveAsync(tried.Task);

        var waiting = (await world.Job("phones").GetAsync(GrainCluster.Cancel))!;
        Assert.Equal((FederatedJobPhase.Running, 3), (waiting.Phase, waiting.Accepted));
        Assert.Contains("No space left on device", waiting.Error, StringComparison.Ordinal);
        world.Files.IsFull = false;
        var ended = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
        Assert.Equal(expected, ended.Base);
        Assert.Null(ended.Error);
    }

    private static async Task<Contracts.Artifacts.ArtifactId?> RunAsync(
        JobWorld world,
        string job,
        string rule
    )
    {
        await world.SubmitAsync(Spec(job, rule));
        await world.PlayAsync(job, rounds: 1);
        return (await world.WaitAsync(job, FederatedJobPhase.Succeeded)).Base;
    }

    private static FederatedSpec Spec(string job, string rule) =>
        JobWorld.Spec(job, spec => spec with { Aggregation = new AggregationSpec
                {
                    Rule = rule,
                }, Stop = spec.Stop with { Rounds = 1 } });
}
