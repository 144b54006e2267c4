using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Recommendations;
using OrleansMl.Contracts;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

/// <summary>RealClassTests expects the same exceptions from a real model.</summary>
public sealed class FakePredictorTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_fake_rejects_what_a_real_model_rejects()
    {
        var fake = new FakePredictor<Row, string>(_ => "late") { Ignore = [row => row.Unused] };
        var row = new Row(double.NaN, null, [1], null);

        await Assert.ThrowsAsync<InvalidInputException>(() =>
            fake.PredictManyAsync([row, null!], Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            fake.PredictAsync(row with { Pixels = null }, Cancel)
        );
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            fake.PredictAsync(row with { Km = double.PositiveInfinity }, Cancel)
        );
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            fake.PredictAsync(row with { Km = 1e300 }, Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            fake.ReportOutcomeAsync("order-7", "late", Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            new FakePredictor<Row, Row>(same => same).CheckAsync(Cancel)
        );
        await Assert.ThrowsAsync<OperationCanceledException>(() =>
            fake.PredictAsync(row, new CancellationToken(canceled: true))
        );
        Assert.Empty(fake.Rows);

        var prediction = await fake.PredictAsync(row, Cancel);
        await Assert.ThrowsAsync<ArgumentNullException>(() =>
            fake.ReportOutcomeAsync(prediction.Id, actual: null!, Cancel)
        );
        Assert.True(await fake.ReportOutcomeAsync(prediction.Id, "late", Cancel));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_fake_replaces_a_registered_model_and_takes_outcomes_by_key(bool isFirst)
    {
        var fake = new FakePredictor<Row, double>(row => 3) { Key = row => row.Zip, Margin = 1 };
        var builder = Host.CreateEmptyApplicationBuilder(null);
        if (isFirst)
            builder.Services.AddFakePredictor("km", fake);
        builder.Services.AddModel<Row, double>("km", row => row.Km, _ => []);
        if (!isFirst)
            builder.Services.AddFakePredictor("km", fake);
        using var host = builder.Build();
        await host.StartAsync(Cancel);
        var model = host.Services.GetRequiredService<IPredictor<Row, double>>();

        await model.WaitUntilReadyAsync(Cancel);
        var prediction = await model.PredictAsync(new(0, "01067", [1], [1]), Cancel);

        Assert.Equal((2, 4), (prediction.Lower, prediction.Upper));
        Assert.False(await model.ReportOutcomeByKeyAsync("10115", 5, Cancel));
        Assert.True(await model.ReportOutcomeByKeyAsync("01067", 5, Cancel));
        Assert.Equal(5, fake.Outcomes[prediction.Id!]);
        Assert.Equal(
            prediction,
            (await model.ExplainAsync(prediction.Id, null, Cancel)).Prediction
        );
        Assert.Equal("01067", (await model.ExplainByKeyAsync("01067", null, Cancel)).Inputs["Zip"]);
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            model.ExplainByKeyAsync("10115", null, Cancel)
        );
        await host.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_fake_replaces_a_registered_recommender_and_filters_its_lists_as_a_real_one_does()
    {
        var fake = new FakeRecommender<int, string>(_ => ["a", "b", "c", "d"])
        {
            ForItems = _ => ["a", "b"],
        };
        var topic = new FakeTopic<Purchase>();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder
            .Services.AddRecommender<Purchase, int, string>(
                "shop",
                each => each.Customer,
                each => each.Sku,
                _ => []
            )
            .AddFakeRecommender("shop", fake)
            .AddFakeTopic("shop-events", topic);
        using var host = builder.Build();
        await host.StartAsync(Cancel);
        var shop = host.Services.GetRequiredService<IRecommender<int, string>>();

        await shop.WithdrawAsync(["a"], Cancel);
        var list = await shop.RecommendAsync(7, new() { Top = 1, Exclude = ["b"] }, Cancel);
        await shop.RestoreAsync(["a"], Cancel);

        Assert.Equal(["c"], list.Items);
        Assert.Equal(
            ["b", "z"],
            (await shop.RecommendAsync(7, new() { Candidates = ["z", "b"] }, Cancel)).Items
        );
        Assert.Equal(["a"], (await shop.FindSimilarAsync("b", null, Cancel)).Items);
        Assert.True(await shop.ReportOutcomeAsync(list.Id, "c", Cancel));
        Assert.Equal("c", fake.Outcomes[list.Id!]);
        Assert.Same(topic, host.Services.GetRequiredService<ITopic<Purchase>>());
        await host.StopAsync(Cancel);
    }

    private sealed record Purchase(int Customer, string Sku, DateTime At);

    private sealed record Row(double Km, string? Zip, float[]? Pixels, float[]? Unused);
}
