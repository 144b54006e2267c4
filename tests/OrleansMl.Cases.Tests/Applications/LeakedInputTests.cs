using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Cases.Tests.Typed;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Cases.Tests.Applications;

/// <summary>Properties that an application sets once it knows the outcome.</summary>
public sealed class LeakedInputTests(CasesSilo silo) : TypedTest(silo)
{
    [Fact]
    public async Task A_refund_is_no_input_of_the_first_version_unless_it_is_trusted()
    {
        var orders = Draw(600, (_, random) =>
        {
            var total = random.Next(10, 500);
            var isReturned = random.NextDouble() < (total > 400 ? 0.95 : 0.05);
            return new Order(total, isReturned ? 0.9m * total : 0, isReturned);
        });
        var expensive = new Order(480, Refund: 0);

        var trusted = await Http.TrainAsync(
            orders,
            order => order.Returned,
            "leak-refund",
            new() { Trust = [order => order.Refund] },
            Cancel
        );
        Assert.Contains(trusted.Run.Spec.Data!.Inputs, input =>
            input.Column == nameof(Order.Refund)
        );

        var model = await Http.TrainAsync(
            orders,
            order => order.Returned,
            "leak-refund",
            new(),
            Cancel
        );
        AssertMentions("'Refund' is left out", model.Notes);
        Assert.InRange((await model.PredictAsync(expensive, Cancel)).ProbabilityOf(true), 0.7, 1);
    }

    [Fact]
    public async Task An_erasure_replaces_the_first_version_without_its_leaked_input()
    {
        const string Name = "leak-erased";
        var loans = Draw(600, (i, random) =>
        {
            var total = random.Next(10, 500);
            var isBad = random.NextDouble() < (total > 400 ? 0.95 : 0.05);
            return new Loan($"debtor{i % 40}", total, isBad ? 0.1m * total : 0, isBad);
        });
        using var app = await StartAppAsync(Grains, services =>
            services.AddModel(Name, loan => loan.IsBad, _ => loans)
        );
        var model = app.Services.GetRequiredService<IPredictor<Loan, bool>>();
        await model.WaitUntilReadyAsync(Cancel);

        ErasureReceipt? receipt = null;
        while (receipt?.FinishedAt is null)
            receipt = await Http.EraseAsync(
                (Loan loan) => loan.Debtor,
                "debtor7",
                new()
                {
                    Id = receipt?.Id,
                    Retrain = true,
                    DeleteModels = true,
                },
                Cancel
            );

        Assert.False((await Api.Models.GetAsync(Name, Cancel)).HasVersion(1));
        Assert.InRange(
            (await model.PredictAsync(new("new", 480, Fee: 0), Cancel)).ProbabilityOf(true),
            0.7,
            1
        );
    }

    [Fact]
    public async Task Requests_show_a_leak_before_any_outcome_and_their_rows_are_learned()
    {
        const string Name = "leak-fee";

        // In the table, the fee looks like an honest input with a strong effect.
        var trips = Draw(800, (i, random) =>
        {
            var km = random.Next(1, 50);
            var minutes = (2 * km) + (30 * random.NextDouble());
            return new Trip(i, km, Fee: minutes / 2, minutes);
        });
        using var app = await StartAppAsync(Grains, services =>
            services.AddModel(
                Name,
                trip => trip.Minutes,
                _ => trips.Take(500),
                new() { Key = trip => trip.Number, MinOutcomes = 100_000 }
            )
        );
        var model = app.Services.GetRequiredService<IPredictor<Trip, double>>();
        await model.WaitUntilReadyAsync(Cancel);

        List<Trip> requests = [.. trips.Skip(500).Select(trip => trip with { Fee = 0 })];
        await model.PredictManyAsync(requests, Cancel);
        while ((await Api.Models.GetRetrainingAsync(Name, Cancel)).Champion == 1)
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Cancel);

        await Task.WhenAll(
            requests.Select(trip =>
                model.ReportOutcomeByKeyAsync(trip.Number, trip.Minutes, Cancel)
            )
        );
        var status = await model.RetrainAsync(Cancel);
        Assert.Equal((300, 0), (status.Rows, status.HeldRows));
        Assert.InRange((await model.PredictAsync(new(0, Km: 40, Fee: 0), Cancel)).Value, 80, 110);
    }

    private sealed record Order(int Total, decimal Refund, bool Returned = false);

    private sealed record Loan(string Debtor, int Total, decimal Fee, bool IsBad = false);

    private sealed record Trip(int Number, int Km, double Fee, double Minutes = 0);
}
