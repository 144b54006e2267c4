using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Tests.Jobs;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>An open round whose database is unavailable past its deadline.</summary>
public sealed class LostLedgerTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Absence = TimeSpan.FromHours(1);

    // A call either exhausts the ledger's retry timeout or outlasts the outage.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_round_is_extended_by_the_time_in_which_no_update_could_be_stored(bool fails)
    {
        await using var world = await JobWorld.StartAsync();
        var round = await OpenAsync(world);

        await LoseAsync(world, patience => world.Ledger.Patience = patience, fails);

        await FinishAsync(world, round, round.Deadline + Absence);
    }

    [Fact]
    public async Task A_round_is_extended_while_the_jobs_catalog_write_waits_for_the_database()
    {
        await using var world = await JobWorld.StartAsync();
        var round = await OpenAsync(world);
        await world.Job("phones").PauseAsync(GrainCluster.Cancel);
        var resumed = Task.CompletedTask;

        await LoseAsync(
            world,
            patience =>
            {
                world.Cluster.Catalog.Patience = patience;
                // A change that has to be told, and no other phase. Its call may come while the row of the last one waits.
                if (patience is not null)
                    resumed = world.Job("phones").ResumeAsync(GrainCluster.Cancel);
            },
            false
        );
        await resumed;

        await FinishAsync(world, round, round.Deadline + Absence);
    }

    [Fact]
    public async Task A_round_is_extended_after_an_outage_even_if_its_grain_was_deactivated()
    {
        await using var world = await JobWorld.StartAsync();
        var round = await OpenAsync(world);

        await world.Cluster.DeactivateAsync(world.Job("phones"));
        world.Cluster.Time.Advance(Absence);

        await FinishAsync(world, round, round.OpenedAt + Absence + Deadline);
    }

    /// <summary>A job of one round, which has one of the three updates that it needs.</summary>
    private static async Task<RoundPlan> OpenAsync(JobWorld world)
    {
        await world.SubmitAsync(
            JobWorld.Spec("phones", spec =>
                spec with
                {
                    Cohort = spec.Cohort with { Quorum = 3, Deadline = Deadline },
                    Stop = spec.Stop with { Rounds = 1 },
                }
            )
        );
        var round = (await world.FindRoundAsync("phones")).Round;
        Assert.True((await world.SendAsync(round, 1)).Accepted);
        return round;
    }

    /// <summary>Blocks the next call for the duration of the database outage.</summary>
    private static async Task LoseAsync(JobWorld world, Action<Func<Task>?> hold, bool fails)
    {
        var away = new TaskCompletionSource<bool>();
        var back = new TaskCompletionSource();
        hold(() =>
        {
            away.TrySetResult(true);
            return back.Task;
        });
        await world.DriveAsync(away.Task);
        world.Cluster.Time.Advance(Absence);
        hold(null);
        if (fails)
            back.SetException(new IOException("The database is away."));
        else
            back.SetResult();
    }

    /// <summary>Waits for the deadline to be extended to at least the given time, then completes the round with the delayed devices.</summary>
    private static async Task FinishAsync(JobWorld world, RoundPlan round, DateTimeOffset least)
    {
        var open = await world.WaitAsync("phones", now =>
            now.RoundDeadline is null || now.RoundDeadline > round.Deadline
        );

        Assert.InRange(open.RoundDeadline!.Value, least, DateTimeOffset.MaxValue);
        Assert.True((await world.SendAsync(round, 2)).Accepted);
        Assert.True((await world.SendAsync(round, 3)).Accepted);
        var ended = await world.WaitAsync("phones", FederatedJobPhase.Succeeded);
        var last = ended.LastRound!;
        Assert.Equal((1, RoundPhase.Done, 3), (last.Round, last.Phase, last.Accepted));
    }
}
