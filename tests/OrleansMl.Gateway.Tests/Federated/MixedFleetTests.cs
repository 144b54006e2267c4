using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

public sealed class MixedFleetTests(GatewayCluster cluster)
{
    private static readonly OfferShare OnePlace = Offers.Of(
        "phones",
        1,
        ArtifactId.Of([1]),
        1,
        share: 1
    );

    [Fact]
    public async Task A_forgotten_device_is_denied_until_it_rejoins_and_stays_blocked()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var registration = new DeviceRegistration { Secret = DeviceGateway.NewSecret() };
        var device = await world.Gateway.SendAsync<DeviceRegistered>(
            HttpMethod.Post,
            "/fl/v1/devices",
            TestGateway.Json(registration)
        );
        Task<(int Status, string Text)> PostAsync(string route, object body) =>
            world.SendAsync(
                device.Token,
                HttpMethod.Post,
                $"/fl/v1/{route}",
                TestGateway.Json(body)
            );

        Assert.Equal(401, (await world.SendAsync(null, HttpMethod.Post, "/fl/v1/forget")).Status);
        await world.SendAsync(
            null,
            HttpMethod.Post,
            $"/api/v1/federated/devices/{device.Device}/block"
        );
        Assert.Equal(200, (await PostAsync("forget", new { })).Status);

        DeviceGateway.Rejected(
            await PostAsync("devices", registration),
            403,
            "not_selected",
            "forgotten"
        );
        DeviceGateway.Rejected(
            await PostAsync("check-in", new { }),
            403,
            "not_selected",
            "forgotten"
        );
        DeviceGateway.Rejected(
            await PostAsync("devices", registration with { Rejoin = true }),
            403,
            "not_selected"
        );
        DeviceGateway.Rejected(await PostAsync("check-in", new { }), 403, "not_selected");

        await world.SendAsync(
            null,
            HttpMethod.Post,
            $"/api/v1/federated/devices/{device.Device}/release"
        );
        Assert.Equal(200, (await PostAsync("check-in", new { })).Status);
    }

    [Theory]
    [InlineData(false, "the column age")]
    [InlineData(true, "valid examples")]
    public async Task A_device_that_declines_takes_no_place_and_privacy_hides_its_column(
        bool isPrivate,
        string counted
    )
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var round = OnePlace.Offer.Round;
        var plan = round.Plan with { Privacy = isPrivate ? new() { Clip = 1 } : null };
        world.Open(
            OnePlace with
            {
                Offer = OnePlace.Offer with { Round = round with { Plan = plan } },
            }
        );
        var decline = new DeviceDecline { Reason = DeviceDecline.MissingColumn, Column = "age" };

        Assert.Null(
            (
                await world.CheckInAsync(
                    (await world.RegisterAsync()).Token,
                    new() { Declined = decline }
                )
            ).Task
        );
        Assert.NotNull((await world.CheckInAsync((await world.RegisterAsync()).Token)).Task);
        Assert.Equal(counted, world.Selector.CheckIn(new() { Declined = decline }).Unmet!.Name);
    }

    [Fact]
    public async Task A_label_set_that_joins_an_open_round_gets_its_task()
    {
        await using var world = await DeviceGateway.StartAsync(cluster);
        var device = await world.RegisterAsync();
        world.Open(OnePlace with { Offer = OnePlace.Offer with { LabelSets = [] } });
        Assert.Null((await world.CheckInAsync(device.Token)).Task);

        var admitted = world.Selector.WaitForLabelsAsync(
            "phones",
            new() { Device = new() { LabelSet = 1 } },
            TestContext.Current.CancellationToken
        );
        Assert.False(admitted.IsCompleted);

        world.Open(OnePlace with { Offer = OnePlace.Offer with { LabelSets = [1] } });
        await admitted;
        Assert.NotNull((await world.CheckInAsync(device.Token)).Task);
    }
}
