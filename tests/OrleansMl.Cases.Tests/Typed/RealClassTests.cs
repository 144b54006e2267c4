using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class RealClassTests(CasesSilo silo) : TypedTest(silo)
{
    private enum Mode
    {
        Road,
        Air,
    }

    private enum RenamedMode
    {
        Road,
        AirFreight,
    }

    [Fact]
    public async Task A_property_that_reads_the_label_is_no_input_and_a_model_that_had_it_is_replaced()
    {
        var trips = Draw(1_000, (i, random) =>
            new Trip(10 + (i % 20), (10 + (i % 20)) * (1 + (2 * random.NextSingle())))
        );
        await TrainAsEarlierReleasesAsync(trips, "class-price", "{ name: Price, type: number }");
        var leaking = await Http.Predictor<Trip, float>("class-price")
            .PredictAsync(new(20, 0), Cancel);
        AssertMentions("Trip.PricePerKm", leaking.Notes);

        var model = await Grains.TrainAsync(trips, trip => trip.Price, "class-price", null, Cancel);

        var prices = await model.PredictManyAsync([new(20, 0), new(20, 55)], Cancel);
        Assert.InRange(prices[0].Value, 35, 45);
        Assert.Equal(prices[0].Value, prices[1].Value);
        AssertMentions("Trip.PricePerKm is left out", model.Notes);
    }

    [Fact]
    public async Task Missing_values_and_renamed_enum_members_are_predicted_with_notes()
    {
        var parcels = Draw(300, (i, random) =>
            new Parcel<Mode>(
                (Mode)(i % 2),
                random.Next(90),
                $"zone{i % 3}",
                random.NextSingle(),
                i % 5 == 0,
                new DateOnly(2026, 1, 1 + random.Next(28)),
                random.Next(9),
                i % 2 == 1
            )
        );
        var model = await Http.TrainAsync(
            parcels,
            parcel => parcel.Fast,
            "class-fast",
            null,
            Cancel
        );
        AssertMentions("add it to Ignore", model.Notes);
        Assert.DoesNotContain(
            "input_features",
            string.Concat(model.Notes),
            StringComparison.Ordinal
        );

        var predictions = await model.PredictManyAsync(
            [parcels[0], new(Mode.Air, null, null, float.NaN, null, null, null, false)],
            Cancel
        );
        Assert.Empty(predictions[0].Notes);
        Assert.True(predictions[1].Value);
        Assert.Equal(6, predictions[1].Notes.Count);

        var blank = await model.PredictAsync(
            new(Mode.Air, null, " ", float.NaN, null, null, null, false),
            Cancel
        );
        Assert.Equal(predictions[1].Notes, blank.Notes);

        var renamed = Grains.Predictor<Parcel<RenamedMode>, bool>("class-fast");
        await renamed.CheckAsync(Cancel);
        AssertMentions("'AirFreight'", Warnings);
        var unknown = await renamed.PredictAsync(
            new(RenamedMode.AirFreight, 1, "zone1", 0, true, parcels[0].Day, 1, false),
            Cancel
        );
        Assert.Contains("'AirFreight'", Assert.Single(unknown.Notes), StringComparison.Ordinal);

        await Assert.ThrowsAsync<InvalidInputException>(() => model.PredictAsync(null!, Cancel));
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            model.PredictAsync(parcels[0] with { Kg = float.PositiveInfinity }, Cancel)
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            model.ReportOutcomeAsync("order-7", true, Cancel)
        );
    }

    [Fact]
    public async Task A_number_outside_the_labels_range_becomes_the_nearest_value()
    {
        var rows = Draw(400, (x, _) => new { X = x, N = (uint)Math.Max(0, x - 200) });
        var model = await Http.TrainAsync(
            rows,
            row => row.N,
            "class-count",
            new() { Kind = ModelKind.Linear },
            Cancel
        );

        var prediction = await model.PredictAsync(rows[0], Cancel);

        Assert.Equal(0u, prediction.Value);
        Assert.True(prediction.Score < -1);
        Assert.Single(prediction.Notes);
    }

    [Fact]
    public async Task A_float_label_names_classes_with_or_without_a_cast()
    {
        var digits = Draw(400, (i, random) =>
            new Digit([(i % 10) + (random.NextDouble() / 2), random.NextDouble()], i % 10)
        );
        var options = new TrainingOptions<Digit> { Classify = true, Iterations = 20 };

        var floats = await Http.TrainAsync(
            digits,
            digit => digit.Number,
            "class-digit",
            options,
            Cancel
        );
        var integers = await Grains.TrainAsync(
            digits,
            digit => (int)digit.Number,
            "class-cast",
            options,
            Cancel
        );

        var seven = new Digit([7.25, 0.5], 0);
        var prediction = await floats.PredictAsync(seven, Cancel);
        Assert.Equal(7f, prediction.Value);
        Assert.Equal(10, prediction.Classes.Count);
        Assert.True(await floats.ReportOutcomeAsync(prediction.Id, 7f, Cancel));
        Assert.Equal(7, (await integers.PredictAsync(seven, Cancel)).Value);
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            floats.PredictAsync(new(null!, 0), Cancel)
        );
    }

    [Fact]
    public async Task Owned_types_durations_and_foreign_keys_are_learned_and_explained()
    {
        string[] countries = ["NO", "SE", "DK", "DE"];
        var rows = Draw(600, (i, random) =>
            new Shipment(
                i,
                random.Next(20),
                new(countries[random.Next(4)]),
                TimeSpan.FromHours(random.Next(9)),
                random.NextDouble()
            )
        );

        await TrainAsEarlierReleasesAsync(
            rows.Select(row => new
            {
                row.CustomerId,
                row.Kg,
                row.Late,
            }),
            "class-late",
            "{ name: Late, type: binary }"
        );
        Assert.Empty(
            (await Http.Predictor<Shipment, bool>("class-late").PredictAsync(rows[0], Cancel)).Notes
        );
        var model = await Grains.TrainAsync(rows, row => row.Late, "class-late", null, Cancel);

        Assert.Equal(
            rows.Select(row => row.Late),
            (await model.PredictManyAsync(rows, Cancel)).Select(prediction => prediction.Value)
        );
        var signature = await Api.Model("class-late", "2").GetSignatureAsync(Cancel);
        Assert.Equal(20, signature.Inputs.Single(input => input.Name == "CustomerId").Values.Count);
        foreach (
            var predictor in new[]
            {
                model,
                Http.Predictor("class-late", (Shipment row) => row.Late),
            }
        )
        {
            var north = await predictor.ExplainAsync(
                new(0, 1, new("NO"), TimeSpan.FromHours(6), 0.5),
                null,
                Cancel
            );
            var south = await predictor.ExplainAsync(
                new(0, 1, new("DE"), TimeSpan.FromHours(6), 0.5),
                null,
                Cancel
            );
            var unusual = north.Baseline < 0.5 ? north : south;
            Assert.Equal("To.Country", unusual.Contributions[0].Property);
            Assert.Equal(
                unusual.Prediction.ProbabilityOf(true),
                unusual.Baseline + unusual.Contributions.Sum(each => each.Value),
                1e-4
            );
        }
    }

    [Fact]
    public async Task Errors_name_the_option_instead_of_a_line_that_was_generated()
    {
        var rows = Draw(50, (i, _) =>
            new { Text = $"this is ticket number {i}", Label = i % 2 == 0 }
        );

        var text = await Assert.ThrowsAsync<OrleansMlException>(() =>
            Http.TrainAsync(
                rows,
                row => row.Label,
                "class-wrong",
                new() { UseText = false },
                Cancel
            )
        );
        var trees = await Assert.ThrowsAsync<OrleansMlException>(() =>
            Grains.TrainAsync(
                rows,
                row => row.Label,
                "class-wrong",
                new() { Iterations = -1 },
                Cancel
            )
        );

        Assert.Contains("UseText", text.Message, StringComparison.Ordinal);
        Assert.Contains("Iterations: expected", trees.Message, StringComparison.Ordinal);
        Assert.DoesNotMatch("line |input_features|num_iterations", text.Message + trees.Message);
    }

    [Fact]
    public async Task Features_fill_owned_types_and_durations_of_a_copy()
    {
        var pushed = new Shipment(1, 2, new("NO"), TimeSpan.FromMinutes(90.5), 3);
        await Http.Topic<Shipment>("class-view").CreateAsync(cancellationToken: Cancel);
        await Http.Topic<Shipment>("class-view").PublishAsync(pushed, cancellationToken: Cancel);
        await Api.Features.SaveAsync("class-view", "{ topic: class-view, keys: [Id] }", Cancel);
        while (
            (await Api.Features.GetAsync("class-view", cancellationToken: Cancel)).Published is null
        )
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, Cancel);

        var empty = new Shipment(1, 0, new(""), TimeSpan.Zero, 0);

        Assert.Equal(
            pushed,
            await Grains.Features<Shipment>("class-view").ReadAsync(empty, Cancel)
        );
        Assert.Empty(empty.To.Country);
    }

    private sealed record Trip(int Km, float Price)
    {
        public float PricePerKm => Price / Km;
    }

    private sealed record Parcel<TMode>(
        TMode Mode,
        decimal? Value,
        string? Zone,
        float Kg,
        bool? Fragile,
        DateOnly? Day,
        int? Items,
        bool Fast
    );

    private sealed record Digit(double[] Pixels, float Number);

    private sealed record Address(string Country);

    private sealed record Shipment(int Id, int CustomerId, Address To, TimeSpan Window, double Kg)
    {
        public bool Late { get; init; } = To.Country == "NO" || Window.TotalHours < 3;
    }
}
