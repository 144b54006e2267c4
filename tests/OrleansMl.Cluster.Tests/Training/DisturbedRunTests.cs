using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cluster.Tests.Training;

[Trait("category", "cluster")]
public sealed class DisturbedRunTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private const int Kills = 2;

    [Fact]
    public async Task A_run_whose_silos_fill_up_are_killed_and_freeze_ends_in_the_undisturbed_weights()
    {
        var undisturbed = await cluster.LongUndisturbedAsync();
        await using var disks = await FullDisks.TryMountAsync(cluster, output);
        var run = await cluster.SubmitLongAsync("disturbed");

        int? left = disks is null ? null : await disks.FillAsync(run);
        var killed = await KilledSilos.KillAsync(cluster, run, left ?? 0, Kills, output);
        // Do this last, since the run advances far before the silo is declared dead.
        var zombie = new FrozenSilo(cluster, output);
        var lost = await zombie.FreezeAsync(run, killed);

        var ended = await cluster.WatchAsync(run, snapshot => snapshot.EndedAt is not null);
        await cluster.AssertWeightsAsync(ended, undisturbed.Weights);
        var outcomes = ended.Attempts.ToDictionary(a => a.Number, a => a.Outcome);
        if (left is { } handedOver)
            Assert.Equal(AttemptOutcome.HandedOver, outcomes[handedOver]);
        Assert.Equal(AttemptOutcome.LeaseLost, outcomes[lost]);
        Assert.True(
            outcomes.Values.Count(outcome => outcome == AttemptOutcome.LeaseLost) > Kills,
            string.Join(", ", outcomes.Values)
        );
        await AssertMetricsAreAlikeAsync(run, undisturbed.Id);
        await zombie.AssertWritesRejectedAsync(run, lost);
    }

    private async Task AssertMetricsAreAlikeAsync(TrainingRunId run, TrainingRunId undisturbed)
    {
        Assert.Equal(await ReadAsync(undisturbed), await ReadAsync(run));

        async Task<List<string>> ReadAsync(TrainingRunId id) =>
            [
                .. (
                    await cluster.Client.Runs.MetricsAsync(
                        id,
                        "step",
                        10_000,
                        TestContext.Current.CancellationToken
                    )
                ).Select(point => $"{point.Step} {point.Values["loss"]:R}"),
            ];
    }
}
