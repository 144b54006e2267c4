using OrleansMl.Federated.Tests.Stores;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Fleets;

public sealed class DeviceTurnsTests
{
    private const int Devices = 40;
    private const int Cohort = 10;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("arrival")]
    [InlineData("sample")]
    public async Task Every_device_takes_part_once_in_each_pass_although_the_same_ones_always_arrive_first(
        string selection
    )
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
        var job = new VirtualJob(
            $"cohort: {{ size: {Cohort}, overprovision: 1, selection: {selection} }}\nstop: {{ rounds: 20 }}",
            devices,
            clock
        );

        List<int> contributors = [];
        while (job.Rounds.Count < 2 * Devices / Cohort)
        {
            await job.AdvanceAsync(Token);
            for (var device = 1; device <= Devices; device++)
            {
                if (
                    job.CheckIn(device).Round is { } round
                    && job.Submit(device, round.Round) is null
                )
                    contributors.Add(device);
            }
            clock.Seconds = job.DueAt;
        }

        Assert.Equal(
            [Devices, Devices],
            contributors.Chunk(Devices).Select(pass => pass.Distinct().Count())
        );
    }
}
