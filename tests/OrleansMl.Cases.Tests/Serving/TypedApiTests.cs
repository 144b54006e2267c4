using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Client;
using OrleansMl.Client.Grains;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>One class serves for training, predictions, outcomes, events and features, over HTTP and grain calls alike.</summary>
public sealed class TypedApiTests(CasesSilo silo) : IAsyncLifetime
{
    private static readonly Guid[] Depots =
    [
        new("0b9c3a52-7f55-4d0e-9a51-3f1d5a8c0001"),
        new("0b9c3a52-7f55-4d0e-9a51-3f1d5a8c0002"),
    ];
    private static readonly string[] Zips = ["01067", "10115", "80331"];

    private readonly OrleansMlClient _client = new(new() { Endpoints = [silo.Address] });
    private readonly IHost _host = new HostBuilder()
        .UseOrleansClient(client => client.UseLocalhostClustering(silo.OrleansPort, "oml", "oml"))
        .Build();

    public enum Size
    {
        Small,

        [JsonStringEnumMemberName("XL")]
        Large,
        Medium,
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IGrainFactory Grains => _host.Services.GetRequiredService<IGrainFactory>();

    private OrleansMlContext[] Contexts =>
        [OrleansMlContext.OverHttp(_client), OrleansMlContext.OverGrains(Grains)];

    public async ValueTask InitializeAsync() => await _host.StartAsync(Cancel);

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(Cancel);
        _host.Dispose();
        _client.Dispose();
    }

    [Fact]
    public async Task Predictions_equal_those_of_the_stored_rows_and_outcomes_are_joined()
    {
        var orders = Draw(600);
        var trained = await Contexts[1]
            .TrainAsync(
                orders,
                order => order.Late,
                "typed-late",
                new() { Ignore = [order => order.Days] },
                Cancel
            );

        Assert.Contains(
            "Order.Next is left out, because its type Order cannot be a column.",
            trained.Notes
        );
        var columns = (await _client.Datasets.GetVersionAsync("typed-late", 1, Cancel)).Schema;
        Assert.Equal(ColumnKind.Text, columns.Single(column => column.Name == "Zip").Kind);
        Assert.DoesNotContain(columns, column => column.Name is "Id" or "Days");

        // The server parses these rows as an import does.
        var rows = orders.Take(40).ToList();
        var expected = await _client
            .Model("typed-late")
            .PredictAsync([.. rows.Select(AsInstance)], Cancel);
        foreach (var ml in Contexts)
        {
            var model = ml.Predictor("typed-late", (Order order) => order.Late);
            var predictions = await model.PredictManyAsync(rows, Cancel);

            Assert.Equal(
                expected.Predictions.Select(row => row.Label),
                predictions.Select(row => row.Value ? "true" : "false")
            );
            Assert.All(expected.Predictions.Zip(predictions), pair =>
                Assert.Equal(pair.First.Probability!.Value, pair.Second.Probability!.Value, 1e-6)
            );
            Assert.True(await model.ReportOutcomeAsync(predictions[3].Id, rows[3].Late, Cancel));
            Assert.Equal(
                predictions[0].Probability,
                (
                    await model.PredictAsync(rows[0] with { Late = !rows[0].Late }, Cancel)
                ).Probability
            );

            await RejectsAsync(
                "is not a value of the label's type",
                ml.Predictor<Order, Size>("typed-late").CheckAsync
            );
            await RejectsAsync(
                "Order.Express is the label",
                ml.Predictor("typed-late", (Order order) => order.Express).CheckAsync
            );
            Assert.Single((await model.PredictAsync(rows[0] with { Zip = null! }, Cancel)).Notes);
            var missing = await Assert.ThrowsAsync<OrleansMlException>(() =>
                ml.Predictor<Order, bool>("typed-none").PredictAsync(rows[0], Cancel)
            );
            Assert.Equal(OrleansMlErrorCodes.NotFound, missing.Code);
        }
    }

    [Fact]
    public async Task Enums_and_numbers_are_labels_too()
    {
        var orders = Draw(400);
        var (http, grains) = (Contexts[0], Contexts[1]);

        var sizes = await http.TrainAsync(
            orders,
            order => order.Size,
            "typed-size",
            new()
            {
                Kind = ModelKind.Network,
                Iterations = 60,
                LearningRate = 0.01,
                HiddenLayers = [16],
            },
            Cancel
        );
        var days = await grains.TrainAsync(
            orders,
            order => order.Days,
            "typed-days",
            new() { Kind = ModelKind.Linear, Yaml = "name: days" },
            Cancel
        );

        var heavy = await sizes.PredictAsync(orders[0] with { Weight = 19.5m }, Cancel);
        Assert.Equal(
            (Size.Large, heavy.Probability),
            (heavy.Value, heavy.ProbabilityOf(Size.Large))
        );
        var far = await days.PredictAsync(orders[0] with { Distance = 700 }, Cancel);
        Assert.Equal((7, null, "days"), (far.Value, far.Probability, days.Run.Spec.Name));
        Assert.True(await days.ReportOutcomeAsync(far.Id, 8, Cancel));
        Assert.True(await days.ReportOutcomeAsync(far.Id, new OutcomeReport { Value = 1 }, Cancel));
        Assert.False(
            await days.ReportOutcomeAsync(far.Id, new OutcomeReport { Spans = [] }, Cancel)
        );
        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            grains.TrainAsync(
                orders,
                order => order.Days,
                "typed-days",
                new() { Yaml = "epoch: 3" },
                Cancel
            )
        );
        Assert.Equal(OrleansMlErrorCodes.InvalidConfiguration, error.Code);
    }

    [Fact]
    public async Task Features_are_pushed_and_read_with_one_class()
    {
        await Contexts[1].Topic<Stock>("typed-stock").CreateAsync(cancellationToken: Cancel);
        var at = new DateTime(2026, 1, 5, 8, 30, 0, DateTimeKind.Utc);
        await Contexts[0]
            .Topic<Stock>("typed-stock")
            .PublishAsync(new(Depots[0], at, 3, true), cancellationToken: Cancel);
        await _client.Features.SaveAsync(
            "typed-stock",
            "{ topic: typed-stock, keys: [Depot], time: At }",
            Cancel
        );
        await Contexts[1]
            .Features<Stock>("typed-stock")
            .PushAsync(new(Depots[1], at, 12, false), cancellationToken: Cancel);

        foreach (var view in Contexts.Select(ml => ml.Features<Stock>("typed-stock")))
        {
            var empty = new Stock(Depots[1], at, null, null);
            while (
                (
                    await _client.Features.GetAsync("typed-stock", cancellationToken: Cancel)
                ).Published
                    is null
                || await view.ReadAsync(empty, Cancel) == empty
            )
                await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, Cancel);

            Assert.Equal(
                empty with
                {
                    Count = 12,
                    IsOpen = false,
                },
                await view.ReadAsync(empty, Cancel)
            );
        }
    }

    // The expected values are ML.NET 6.0's own predictions, from the pipelines that were exported.
    [Fact]
    public async Task Exports_of_MlNet_predict_as_in_MlNet_without_their_unused_columns()
    {
        var parcel = new Parcel(2.4866858f, 55.37199f, "Owl");

        var tree = await PredictAsync<bool>("binary");
        Assert.False(tree.Value);
        Assert.Equal(0.17344394, tree.ProbabilityOf(true), 1e-5);
        Assert.Null((await PredictAsync<bool>("svm")).Probability);
        Assert.Equal(3.0632648, (await PredictAsync<double>("reg")).Value, 1e-4);
        foreach (var (file, probability) in new[] { ("multi", 0.9132075), ("keys", 0.5834392) })
        {
            var kind = await PredictAsync<string>(file);
            Assert.Equal(["near", "heavy", "far"], kind.Classes);
            Assert.Equal("near", kind.Value);
            Assert.Equal(probability, kind.Probability!.Value, 1e-4);
        }

        async Task<Prediction<T>> PredictAsync<T>(string file)
        {
            var version = await Grains
                .GetGrain<IModelImportGrain>($"mlnet-{file}")
                .ImportOnnxAsync([CasesSilo.File($"mlnet/{file}.onnx")], cancellationToken: Cancel);
            Assert.Equal(
                ["Weight", "Distance", "Carrier"],
                version.Signature.Inputs.Select(input => input.Name)
            );
            Assert.Equal(file == "reg" ? "regression" : "classification", version.Signature.Task);
            return await Contexts[0]
                .Predictor<Parcel, T>($"mlnet-{file}")
                .PredictAsync(parcel, Cancel);
        }
    }

    private static async Task RejectsAsync(string expected, Func<CancellationToken, Task> call) =>
        Assert.Contains(
            expected,
            (await Assert.ThrowsAsync<InvalidInputException>(() => call(Cancel))).Message
        );

    private static Dictionary<string, object?> AsInstance(Order order) =>
        new()
        {
            ["Zip"] = order.Zip,
            ["weight_kg"] = (double)order.Weight,
            ["Distance"] = order.Distance,
            ["Discount"] = order.Discount,
            ["Size"] = order.Size is Size.Large ? "XL" : $"{order.Size}",
            ["Depot"] = $"{order.Depot}",
            ["OrderedAt"] = $"{order.OrderedAt:O}",
            ["Express"] = order.Express,
        };

    private static List<Order> Draw(int count)
    {
        var random = new Random(1);
        return [.. Enumerable.Range(1, count).Select(DrawOne)];

        Order DrawOne(int id)
        {
            var (weight, distance, zip, depot) = (
                random.Next(200) / 10m,
                random.Next(800),
                random.Next(3),
                random.Next(2)
            );
            var at = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.FromHours(-5)).AddHours(
                random.Next(8_000)
            );
            double? discount = random.Next(4) == 0 ? null : random.Next(30) / 100.0;
            var delay =
                distance
                + (150 * zip)
                + (100 * depot)
                + (at.Hour * 10)
                + (discount is null ? 150 : 0)
                + random.Next(200);
            var size = weight switch
            {
                < 6 => Size.Small,
                < 13 => Size.Medium,
                _ => Size.Large,
            };
            return new(
                id,
                Zips[zip],
                weight,
                distance,
                discount,
                size,
                Depots[depot],
                at,
                random.Next(2) == 0,
                (distance + 50) / 100,
                delay > 850
            );
        }
    }

    public sealed record Order(
        int Id,
        string Zip,
        [property: JsonPropertyName("weight_kg")] decimal Weight,
        int Distance,
        double? Discount,
        Size Size,
        Guid Depot,
        DateTimeOffset OrderedAt,
        bool Express,
        int Days,
        bool Late
    )
    {
        // A cycle, as between entities.
        public Order Next => this;

        public override string ToString() => $"{Id}";
    }

    private sealed record Stock(Guid Depot, DateTime At, int? Count, bool? IsOpen);

    private sealed record Parcel(float Weight, double Distance, string Carrier);
}
