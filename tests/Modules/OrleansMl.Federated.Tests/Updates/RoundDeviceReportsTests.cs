using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Tests.Jobs;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>How many devices came to each step of a round.</summary>
public sealed class RoundDeviceReportsTests
{
    [Fact]
    public async Task A_rounds_record_says_at_which_step_devices_were_lost()
    {
        await using var world = await JobWorld.StartAsync(silos: 2);
        await world.Devices.RegisterAsync(
            new byte[16],
            new Dictionary<string, string>(),
            GrainCluster.Cancel
        );
        await world.SubmitAsync(JobWorld.Spec("phones"));
        var round = (await world.FindRoundAsync("phones")).Round;
        for (var device = 0; device < 9; device++)
        {
            var gateway = world
                .Cluster.Inner.Silos[device % 2]
                .ServiceProvider.GetRequiredService<IStepCounts>();
            gateway.Reached("phones", 1, RoundSteps.Task);
            if (device < 7)
                gateway.Reached("phones", 1, RoundSteps.Weights);
            if (device < 4)
                gateway.Reached("phones", 1, RoundSteps.Sent);
            gateway.RecordTransfer("phones", 1, device: 1, down: 100, up: 10);
        }
        await world.UntilAsync(async () =>
            (await world.Job("phones").GetAsync(GrainCluster.Cancel))!.Steps[RoundSteps.Sent] == 4
        );
        for (var device = 1; device <= 3; device++)
            await world.SendAsync(round, device);
        await world.PlayAsync("phones", rounds: 1, after: 1);
        await world.WaitAsync("phones", FederatedJobPhase.Succeeded);

        var rounds = await world.Job("phones").GetHistoryAsync(1, 2, GrainCluster.Cancel);

        Assert.Equal(
            Counts(
                (RoundSteps.Task, 9),
                (RoundSteps.Weights, 7),
                (RoundSteps.Sent, 4),
                (RoundSteps.Update, 3)
            ),
            rounds[0].Steps
        );
        Assert.Equal(9, rounds[0].Selected);
        Assert.Equal((900, 90), (rounds[0].BytesDown, rounds[0].BytesUp));
        var job = (await world.Job("phones").GetAsync(GrainCluster.Cancel))!;
        Assert.Equal((900, 90), (job.BytesDown, job.BytesUp));
        await world.UntilAsync(async () =>
            (await world.Devices.FindAsync(1, GrainCluster.Cancel))!
                is { BytesDown: 900, BytesUp: 90 }
        );
        // The second round has no reports, but its updates imply the earlier steps.
        Assert.All(rounds[1].Steps, step => Assert.Equal(3, step.Value));
    }

    [Fact]
    public async Task Flushes_continue_after_the_clock_advanced_during_requests()
    {
        var (time, second) = (new FakeTimeProvider(), TimeSpan.FromSeconds(1));
        var flushes = 0;
        using var flush = new DelayedFlush(time, () => Interlocked.Increment(ref flushes));
        var advancing = Task.Run(
            () =>
            {
                for (var i = 0; i < 300_000; i++)
                    time.Advance(second);
            },
            GrainCluster.Cancel
        );
        while (!advancing.IsCompleted)
            flush.Request();
        await advancing;
        time.Advance(second);
        var before = flushes;

        flush.Request();
        flush.Request();
        time.Advance(second);

        Assert.Equal(before + 1, flushes);
    }

    [Fact]
    public void Late_or_repeated_counts_change_nothing()
    {
        var told = new RoundDeviceReports();
        told.Take("a", Told(5, rejected: 2));
        told.Take("b", Told(3, rejected: 1));
        told.Take("a", Told(4, rejected: 1));
        told.Take("b", Told(3, rejected: 1));

        Assert.Equal(8, told.Steps(0, 0, [])[RoundSteps.Weights]);
        Assert.Equal(3, told.Refused[UpdateRefusals.Norm]);

        static DeviceCounts Told(int devices, int rejected) =>
            new()
            {
                Steps = Counts((RoundSteps.Weights, devices)),
                Refused = Counts((UpdateRefusals.Norm, rejected)),
            };
    }

    [Fact]
    public void Steps_are_in_their_order_and_those_of_other_jobs_are_left_out()
    {
        var leaf = new LeafResult
        {
            Leaf = 0,
            Updates = 6,
            Steps = Counts(("unmask", 5), ("update", 6), ("keys", 8), ("shares", 7)),
        };

        Assert.Equal(
            ["task 9", "weights 8", "keys 8", "shares 7", "sent 6", "update 6", "unmask 5"],
            new RoundDeviceReports().Steps(9, 6, [leaf]).Select(step => $"{step.Key} {step.Value}")
        );
    }

    private static Dictionary<string, int> Counts(params (string Name, int Count)[] counts) =>
        counts.ToDictionary(count => count.Name, count => count.Count);
}
