using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansMl.Client.Typed;
using OrleansMl.Testing;
using Xunit;

namespace Shop.Tests;

public sealed class OrderTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_delivery_reports_the_outcome_of_its_prediction()
    {
        var model = new FakePredictor<Order, bool>(order => order.DistanceKm > 500)
        {
            Key = order => order.Id,
        };
        var builder = new InProcessTestClusterBuilder(1);
        builder.ConfigureSilo(
            (_, silo) =>
                silo.AddMemoryGrainStorage(Names.Orders)
                    .Services.AddFakePredictor(Names.Model, model)
        );
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var grain = cluster.Client.GetGrain<IOrderGrain>(1);

        var prediction = await grain.PlaceAsync(new Order { DistanceKm = 700 });
        await grain.DeliverAsync(late: false);

        Assert.True(prediction.Value);
        Assert.False(model.Outcomes[prediction.Id!]);
    }

    [Fact]
    public async Task A_model_trained_on_two_silos_expects_long_distances_to_be_late()
    {
        var orders = Enumerable
            .Range(0, 300)
            .Select(i => new Order
            {
                Id = i,
                DistanceKm = i * 37 % 800,
                Late = i * 37 % 800 > 500,
            });
        var builder = new InProcessTestClusterBuilder(2).AddOrleansMl();
        builder.ConfigureSilo(
            (_, silo) =>
                silo.AddMemoryGrainStorage(Names.Orders)
                    .Services.AddModel(
                        Names.Model,
                        order => order.Late,
                        _ => orders,
                        new() { Key = order => order.Id }
                    )
        );
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        await cluster
            .GetSiloServiceProvider()
            .GetRequiredService<IPredictor<Order, bool>>()
            .WaitUntilReadyAsync(Cancel);

        var far = await cluster
            .Client.GetGrain<IOrderGrain>(1)
            .PlaceAsync(new Order { DistanceKm = 700 });
        var near = await cluster
            .Client.GetGrain<IOrderGrain>(2)
            .PlaceAsync(new Order { DistanceKm = 100 });

        Assert.True(far.Value);
        Assert.False(near.Value);
    }
}
