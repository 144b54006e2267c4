using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Testing;

namespace OrleansMl.Silo.Tests.Applications;

public sealed class RegisteredModelSiloTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_silos_share_a_model_whose_outcomes_become_rows_with_their_windows_and_weights()
    {
        var random = new Random(1);
        var start = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        List<Order> orders =
        [
            .. from id in Enumerable.Range(0, 700)
            let km = random.Next(800)
            select new Order(
                id,
                random.Next(20),
                start.AddHours(id),
                km,
                random.Next(1, 4),
                km + random.Next(-200, 200) > 500
            ),
        ];
        var options = new ModelOptions<Order, bool>
        {
            Key = order => order.Id,
            Keep = [order => order.CustomerId],
            Calibrate = true,
            MinOutcomes = 100_000,
            Training = new()
            {
                Time = order => order.At,
                Weight = order => order.Total,
                Ignore = [order => order.CustomerId, order => order.At],
                Windows = [new(order => order.CustomerId, TimeSpan.FromDays(2))],
            },
        };
        var builder = new InProcessTestClusterBuilder(2).AddOrleansMl();
        builder.ConfigureSilo(
            (_, silo) =>
                silo.Services.AddModel("late", order => order.Late, _ => orders.Take(500), options)
        );
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        var models = cluster
            .Silos.Select(silo =>
                silo.ServiceProvider.GetRequiredService<IPredictor<Order, bool>>()
            )
            .ToList();
        await Task.WhenAll(models.Select(model => model.WaitUntilReadyAsync(Cancel)));
        var grains = cluster.Silos[0].ServiceProvider.GetRequiredService<IGrainFactory>();
        Assert.Equal(
            1,
            (await grains.GetGrain<IModelGrain>("late").GetAsync(Cancel))!.LatestVersion
        );

        // The first call gives the silos time to read the rows' events. An outcome belongs to the latest prediction of its key.
        await models[1].PredictManyAsync(orders[500..], Cancel);
        var predictions = await models[0].PredictManyAsync(orders[500..], Cancel);
        var reported = await Task.WhenAll(
            orders[500..]
                .Select(order => models[1].ReportOutcomeByKeyAsync(order.Id, order.Late, Cancel))
        );
        var status = await models[1].RetrainAsync(Cancel);

        Assert.Empty(predictions.SelectMany(prediction => prediction.Notes));
        Assert.DoesNotContain(false, reported);
        Assert.True(status.Rows == 200, status.Summary);
        var rows = (
            await grains.GetGrain<IDatasetGrain>(status.Dataset).GetVersionAsync(null, Cancel)
        )!;
        Assert.All(["CustomerId", "Total", "CustomerId_count_2d"], name =>
            Assert.Equal(
                700,
                rows.Statistics.SelectMany(split => split.Columns)
                    .Where(column => column.Column == name)
                    .Sum(column => column.Count)
            )
        );
    }

    private sealed record Order(
        int Id,
        int CustomerId,
        DateTime At,
        int Km,
        decimal Total,
        bool Late
    );
}
