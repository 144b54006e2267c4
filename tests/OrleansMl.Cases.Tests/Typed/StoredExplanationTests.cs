using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class StoredExplanationTests(CasesSilo silo) : TypedTest(silo)
{
    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly CasesSilo _silo = silo;

    public enum Carrier
    {
        Road,
        Air,
    }

    [Fact]
    public async Task A_decision_is_explained_with_its_own_version_windows_and_calibration_after_its_outcome_was_learned()
    {
        const string Name = "explained-late";
        var orders = Draw(900, (i, random) =>
        {
            var km = random.Next(800);
            return new Order(
                i + 1,
                random.Next(1, 20),
                Start.AddHours(i),
                km + 0.1,
                i % 5 == 0 ? null : random.Next(9),
                (Carrier)(i % 2),
                km + random.Next(-200, 200) > (i < 400 ? 500 : 420)
            );
        });
        var options = new ModelOptions<Order, bool>
        {
            Key = order => order.Id,
            Calibrate = true,
            MinOutcomes = 100_000,
            Training = new()
            {
                Kind = ModelKind.Linear,
                Time = order => order.At,
                Ignore = [order => order.CustomerId],
                Windows = [new(order => order.CustomerId, TimeSpan.FromDays(365))],
            },
        };
        using var app = await StartAppAsync(Grains, services =>
            services.AddModel(Name, order => order.Late, _ => orders.Take(400), options)
        );
        var model = app.Services.GetRequiredService<IPredictor<Order, bool>>();
        await model.WaitUntilReadyAsync(Cancel);
        var order = orders[400];
        var decision = await model.PredictAsync(order, Cancel);

        var later = await model.PredictManyAsync([.. orders.Skip(401)], Cancel);
        await Task.WhenAll(
            orders
                .Skip(400)
                .Select(each => model.ReportOutcomeByKeyAsync(each.Id, each.Late, Cancel))
        );
        var status = await model.RetrainAsync(Cancel);
        Assert.NotEqual(decision.Version, status.Champion);

        var why = await model.ExplainAsync(decision.Id, null, Cancel);
        Assert.Equal(
            (decision.Id, decision.Version, decision.Value),
            (why.Prediction.Id, why.Prediction.Version, why.Prediction.Value)
        );
        Assert.Equal(decision.ProbabilityOf(true), why.Prediction.ProbabilityOf(true), 1e-6);
        Assert.Empty(why.Prediction.Notes);
        Assert.NotNull(why.At);
        Assert.Equal(FormattableString.Invariant($"{order.Km}"), why.Inputs["Km"]);
        Assert.Equal("Road", why.Inputs["Carrier"]);
        Assert.Null(why.Inputs["Parcels"]);
        Assert.Equal(
            $"{orders.Take(400).Count(each => each.CustomerId == order.CustomerId)}",
            why.Inputs["CustomerId_count_365d"]
        );
        Assert.Equal(
            why.Inputs.Keys.Order(),
            why.Contributions.Select(each => each.Property).Order()
        );
        Assert.Equal(
            why.ExplainedValue - why.Baseline,
            why.Contributions.Sum(each => each.Value),
            1e-4
        );

        // Explaining stored no newer prediction of the key.
        var overHttp = Http.Predictor(Name, (Order each) => each.Late);
        var byKey = await overHttp.ExplainByKeyAsync(order.Id, null, Cancel);
        Assert.Equal(decision.Id, byKey.Prediction.Id);
        Assert.Equal(why.Contributions, byKey.Contributions);
        Assert.Equal(
            FormattableString.Invariant($"{orders[470].Km}"),
            (await overHttp.ExplainAsync(later[69].Id, null, Cancel)).Inputs["Km"]
        );
        Assert.Contains(
            "CustomerId_count_365d",
            (await _silo.Oml("model", "explain", Name, "--prediction", later[69].Id!)).Done().Out
        );

        var unknown = await Assert.ThrowsAsync<OrleansMlException>(() =>
            model.ExplainByKeyAsync(5_000, null, Cancel)
        );
        Assert.Equal(OrleansMlErrorCodes.NotFound, unknown.Code);
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            model.ExplainAsync("order-7", null, Cancel)
        );

        (await _silo.Oml("model", "delete", $"{Name}@{decision.Version}", "--force")).Done();
        var gone = await model.ExplainAsync(decision.Id, null, Cancel);
        Assert.Equal(decision.ProbabilityOf(true), gone.Prediction.ProbabilityOf(true), 1e-6);
        Assert.Equal(why.Inputs["Km"], gone.Inputs["Km"]);
        Assert.Empty(gone.Contributions);
        AssertMentions("was deleted", gone.Prediction.Notes);
    }

    [Fact]
    public async Task A_number_without_continuous_training_is_returned_with_a_note_that_its_inputs_were_not_stored()
    {
        var trips = Draw(200, (i, random) => new Trip(i, (2.0 * i) + random.Next(9)));
        var model = await Http.TrainAsync(
            trips,
            trip => trip.Minutes,
            "explained-trips",
            new() { Kind = ModelKind.Linear },
            Cancel
        );
        var prediction = await model.PredictAsync(trips[7], Cancel);

        var why = await model.ExplainAsync(prediction.Id, null, Cancel);

        Assert.Equal(prediction.Value, why.Prediction.Value);
        Assert.Empty(why.Inputs);
        AssertMentions("inputs were not stored", why.Prediction.Notes);
    }

    private sealed record Order(
        int Id,
        int CustomerId,
        DateTime At,
        double Km,
        int? Parcels,
        Carrier Carrier,
        bool Late
    );

    private sealed record Trip(double Km, double Minutes);
}
