using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Federated;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

public sealed class DeviceMetricsTests(GatewayCluster cluster)
{
    [Fact]
    public async Task A_check_in_without_a_round_shows_that_the_device_is_not_silent()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var device = await world.RegisterAsync();

        await world.CheckInAsync(device.Token);

        Assert.Equal(
            [device.Device],
            world.Gateway.Services.GetRequiredService<WorldStepCounts>().Contacts
        );
    }

    [Fact]
    public async Task Devices_count_once_at_each_step_of_a_round_and_check_ins_by_their_outcome()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var counts = new Dictionary<string, long>();
        using var listener = Listen(
            world.Gateway.Services.GetRequiredService<IMeterFactory>(),
            counts
        );
        var update = "0123456789"u8.ToArray();
        var (diligent, lost) = (await world.RegisterAsync(), await world.RegisterAsync());
        await world.OpenAsync("counted", 1, "weights"u8.ToArray());

        await world.CheckInAsync(lost.Token);
        await world.CheckInAsync(diligent.Token);
        var task = (await world.CheckInAsync(diligent.Token)).Task!;
        for (var i = 0; i < 2; i++)
            await world.SendAsync(diligent.Token, HttpMethod.Get, $"/fl/v1/tasks/{task}/weights");
        Assert.Equal(200, (await world.PutAsync(diligent.Token, task, update)).Status);
        await world.CheckInAsync(diligent.Token);

        Assert.Equal(
            new SortedDictionary<string, long>
            {
                ["oml.federated.check_ins none"] = 1,
                ["oml.federated.check_ins work"] = 3,
                ["oml.federated.received"] = update.Length,
                ["oml.federated.steps sent"] = 1,
                ["oml.federated.steps task"] = 2,
                ["oml.federated.steps update"] = 1,
                ["oml.federated.steps weights"] = 1,
                ["oml.federated.uploads accepted"] = 1,
            },
            new SortedDictionary<string, long>(counts)
        );
        Assert.Equal(
            new Dictionary<(string, int, string), int>
            {
                [("counted", 1, RoundSteps.Task)] = 2,
                [("counted", 1, RoundSteps.Weights)] = 1,
                [("counted", 1, RoundSteps.Sent)] = 1,
            },
            world.Gateway.Services.GetRequiredService<WorldStepCounts>().Told
        );
    }

    // Listen only to this gateway, since others run concurrently.
    private static MeterListener Listen(IMeterFactory meters, Dictionary<string, long> counts)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (
                    instrument.Meter.Scope == meters
                    && instrument.Name.StartsWith("oml.federated.", StringComparison.Ordinal)
                    && !instrument.IsObservable
                )
                    self.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>(
            (instrument, value, tags, _) =>
            {
                var name =
                    tags.Length == 0 ? instrument.Name : $"{instrument.Name} {tags[0].Value}";
                lock (counts)
                    counts[name] = counts.GetValueOrDefault(name) + value;
            }
        );
        listener.Start();
        return listener;
    }
}
