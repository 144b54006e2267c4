using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Silo.Tests.Federated;

/// <summary>Devices whose clocks are wrong: the cluster counts the time, and tells them how much is left.</summary>
[Collection(nameof(SharedFederatedSilo))]
public sealed class DeviceClocksTests(SharedFederatedSilo shared)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Devices_whose_clocks_are_a_day_off_take_part_like_others()
    {
        var silo = shared.Silo;
        var expected = await RunAsync(silo, "right-clocks", [0, 0, 0]);

        Assert.Equal(expected, await RunAsync(silo, "wrong-clocks", [-1, 0, 1]));
    }

    private static async Task<ArtifactId> RunAsync(FederatedSilo silo, string job, int[] daysOff)
    {
        var devices = new List<(OrleansMlClient Client, DeviceSession Session)>();
        try
        {
            foreach (var days in daysOff)
            {
                var client = new OrleansMlClient(
                    new OrleansMlClientOptions
                    {
                        Endpoints = [silo.Url],
                        TimeProvider = new WrongClock(TimeSpan.FromDays(days)),
                    }
                );
                var options = new DeviceSessionOptions { Job = job };
                devices.Add((client, await client.Federated.OpenDeviceAsync(options, Token)));
                var idle = await devices[^1].Session.TakePartAsync(NoWork, Token);
                // 0.5 to 1.5 times the idle retry delay.
                Assert.InRange(idle.RetryAfter.TotalSeconds, 30, 90);
            }
            await silo.SubmitAsync(job, devices.Count);
            await silo.WaitAsync(job, now => now.RoundDeadline is not null);
            for (var device = 0; device < devices.Count; device++)
            {
                var change = (device + 1) / 8f;
                RoundOutcome outcome;
                do outcome = await devices[device]
                    .Session.TakePartAsync((task, _) => Train(task, change), Token);
                // The round is open, but this silo's gateway may not have heard of it.
                while (outcome.Job is null);
                Assert.True(outcome.Accepted, outcome.Reason);
            }
            return await silo.EndAsync(job, devices.Count);
        }
        finally
        {
            devices.ForEach(device => device.Client.Dispose());
        }
    }

    private static Task<LocalUpdate> Train(LocalTask task, float change)
    {
        // Of the 600 seconds that the job gives.
        Assert.InRange(task.Remaining.TotalSeconds, 300, 600);
        foreach (ref var value in task.Weights.Values.AsSpan())
            value += change;
        return Task.FromResult(new LocalUpdate { Examples = 1, Steps = 1 });
    }

    private static Task<LocalUpdate> NoWork(LocalTask task, CancellationToken cancellationToken) =>
        throw new InvalidOperationException($"{task.Job} had work before it was there.");

    private sealed class WrongClock(TimeSpan off) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + off;
    }
}
