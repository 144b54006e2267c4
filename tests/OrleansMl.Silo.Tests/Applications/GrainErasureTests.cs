using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

public sealed class GrainErasureTests
{
    private const int Customer = 7;

    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_grain_erases_a_customer_from_rows_predictions_windows_and_recommenders_with_one_call()
    {
        var random = new Random(1);
        List<Order> orders =
        [
            .. from id in Enumerable.Range(0, 340)
            let km = random.Next(800)
            select new Order(
                id,
                id % 20,
                Start.AddHours(id),
                km,
                km + random.Next(-200, 200) > 500
            ),
        ];
        var builder = new InProcessTestClusterBuilder(1).AddOrleansMl();
        builder.ConfigureSilo(
            (_, silo) =>
                silo.Services.AddModel(
                    "late",
                    order => order.Late,
                    _ => orders.Take(300),
                    new()
                    {
                        Key = order => order.Id,
                        Training = new()
                        {
                            Kind = ModelKind.Linear,
                            Time = order => order.At,
                            Ignore = [order => order.CustomerId],
                            Windows = [new(order => order.CustomerId, TimeSpan.FromDays(30))],
                        },
                    }
                )
        );
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var client = OrleansMlContext.OverGrains(cluster.Client);
        var late = cluster.Silos[0].ServiceProvider.GetRequiredService<IPredictor<Order, bool>>();
        var shop = await client.TrainRecommenderAsync(
            orders.Select(order => new Purchase(order.CustomerId, $"s{order.Km % 40}", order.At)),
            purchase => purchase.Customer,
            purchase => purchase.Sku,
            "shop",
            new() { Time = purchase => purchase.At, Topic = "purchases" },
            Cancel
        );
        await client
            .Topic<Purchase>("purchases")
            .PublishAsync(new(Customer, "s1", Start), cancellationToken: Cancel);
        await late.WaitUntilReadyAsync(Cancel);
        await late.PredictManyAsync(orders[300..], Cancel);

        var receipt = await cluster.Client.GetGrain<ICustomerGrain>(Customer).ForgetAsync(Cancel);
        while (receipt.FinishedAt is null)
            receipt = await client.EraseAsync(
                (Order order) => order.CustomerId,
                Customer,
                new() { Id = receipt.Id },
                Cancel
            );

        Assert.Empty(receipt.Remaining);
        Assert.Contains(receipt.Erased, place => place is { Kind: "dataset", Name: "late@1" });
        Assert.Contains(receipt.Erased, place =>
            place.Kind is "topic" && place.Name.StartsWith("late-events-", StringComparison.Ordinal)
        );
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            late.ExplainByKeyAsync(300 + Customer, null, Cancel)
        );
        Assert.NotEmpty((await late.ExplainByKeyAsync(301 + Customer, null, Cancel)).Contributions);
        Assert.False(await late.ReportOutcomeByKeyAsync(300 + Customer, true, Cancel));
        Assert.True(await late.ReportOutcomeByKeyAsync(301 + Customer, true, Cancel));
        Assert.False((await shop.Model.RecommendAsync(Customer, null, Cancel)).Personalized);
        Assert.True((await shop.Model.RecommendAsync(Customer + 1, null, Cancel)).Personalized);

        // An Orleans client waits for the same erasure in the same way.
        var again = await client.EraseAsync(
            (Order order) => order.CustomerId,
            Customer,
            new() { Id = receipt.Id, Columns = ["Customer"] },
            Cancel
        );
        Assert.Equal(receipt.FinishedAt, again.FinishedAt);

        // Customer 7 is not order 7.
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            client.EraseAsync((Order order) => order.Id, Customer, null, Cancel)
        );
    }

    public sealed record Order(int Id, int CustomerId, DateTime At, int Km, bool Late);

    private sealed record Purchase(int Customer, string Sku, DateTime At);

    [Alias("erased-customer")]
    public interface ICustomerGrain : IGrainWithIntegerKey
    {
        [Alias("forget")]
        Task<ErasureReceipt> ForgetAsync(CancellationToken token);
    }

    public sealed class CustomerGrain(OrleansMlContext ml) : Grain, ICustomerGrain
    {
        public Task<ErasureReceipt> ForgetAsync(CancellationToken token) =>
            ml.EraseAsync((Order order) => order.CustomerId, this.GetPrimaryKeyLong(), null, token);
    }
}
