using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Fleets;

public sealed class SleepingFleetTests
{
    private const int Devices = 20_000;
    private const int Cohort = 50;
    private const int Rounds = 60;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("arrival")]
    [InlineData("sample")]
    [InlineData("poisson")]
    [InlineData("ftrl")]
    public async Task Phones_that_obey_the_pacing_finish_their_rounds_with_few_check_ins(
        string mode
    )
    {
        var (job, fleet) = await RunAsync(FleetJobs.Of(mode, Devices, Cohort, Rounds), Rounds);

        Assert.InRange(
            job.Rounds.Count(round => round.Phase is RoundPhase.Done),
            0.95 * Rounds,
            Rounds
        );
        Assert.InRange((double)fleet.CheckIns / job.Rounds.Sum(round => round.Accepted), 1, 20);
        Assert.InRange(job.Epsilon, mode is "poisson" or "ftrl" ? 7 : 0, 8);
    }

    [Fact]
    public async Task A_private_job_whose_sample_is_mostly_asleep_spends_no_budget()
    {
        var settings =
            $"cohort: {{ size: {Cohort}, selection: poisson, rate: 0.0025 }}\nprivacy: {{ type: central, epsilon: 8, clip: 1 }}\nstop: {{ rounds: 20 }}";

        var (job, _) = await RunAsync(settings, 20);

        Assert.All(job.Rounds, round => Assert.Equal(RoundPhase.Failed, round.Phase));
        Assert.Equal(0, job.Epsilon);
    }

    private static async Task<(VirtualJob, VirtualFleet)> RunAsync(string settings, int rounds)
    {
        var clock = new VirtualClock();
        var devices = new MemoryDeviceRegistry(new FaultPlan(), clock);
        await devices.RegisterManyAsync(
            [
                .. Enumerable
                    .Range(1, Devices)
                    .Select(i => (ReadOnlyMemory<byte>)BitConverter.GetBytes(i)),
            ],
            new Dictionary<string, string>(),
            Token
        );

        var (job, fleet) = (
            new VirtualJob(settings, devices, clock),
            new VirtualFleet(Devices, clock)
        );
        await fleet.RunAsync(job, rounds, Token);
        return (job, fleet);
    }
}
