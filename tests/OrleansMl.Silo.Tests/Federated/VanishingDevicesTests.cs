namespace OrleansMl.Silo.Tests.Federated;

/// <summary>Tests device dropouts. The grain tests cover them for secure rounds.</summary>
[Collection(nameof(SharedFederatedSilo))]
public sealed class VanishingDevicesTests(SharedFederatedSilo shared)
{
    [Fact]
    public async Task Devices_that_drop_out_at_each_step_block_nobody_and_leave_no_trace()
    {
        const int Devices = 3;
        var update = DeviceUpdate.Of(99);
        Func<RawDevice, Task>[] last =
        [
            _ => Task.CompletedTask,
            device => device.FetchWeightsAsync(bytes: 1_000),
            device => device.FetchWeightsAsync(),
            device => device.BreakOffAsync(update, update.Length / 2, asPart: false),
            device => device.BreakOffAsync(update, update.Length - 1, asPart: true),
        ];
        var silo = shared.Silo;
        var expected = await silo.RunAsync("none-vanishes", Devices);
        await silo.SubmitAsync("vanishing", Devices, overprovision: 3);
        foreach (var step in last)
        {
            using var device = await silo.BeginAsync("vanishing");
            await step(device);
        }

        for (var number = 1; number <= Devices; number++)
        {
            using var device = await silo.BeginAsync("vanishing");
            using var answer = await device.SendAsync(DeviceUpdate.Of(number));
            Assert.True(answer.IsSuccessStatusCode, $"{answer.StatusCode}");
        }

        Assert.Equal(expected, await silo.EndAsync("vanishing", Devices));
    }
}
