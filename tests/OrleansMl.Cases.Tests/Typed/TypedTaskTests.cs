using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Forecasts;
using OrleansMl.Client.Typed.Tasks;
using OrleansMl.Contracts;

namespace OrleansMl.Cases.Tests.Typed;

public sealed class TypedTaskTests(CasesSilo silo) : TypedTest(silo)
{
    [Fact]
    public async Task Forecasts_have_intervals_for_given_rows_and_for_the_next_steps()
    {
        var sales = Draw(214, (i, random) =>
            new Sale(
                i % 2,
                new DateOnly(2026, 1, 1).AddDays(i / 2),
                random.Next(4, 6),
                (100 * (1 + (i % 2))) + (10 * (i / 2 % 7)) + random.Next(5)
            )
        );
        var options = new ForecastOptions<Sale>
        {
            Time = sale => sale.Day,
            Series = [sale => sale.StoreId],
            Horizon = 7,
            Iterations = 20,
        };
        await Grains.TrainForecasterAsync(
            sales.Take(200),
            sale => sale.Units,
            "task-sales",
            options,
            Cancel
        );
        var future = sales.Skip(200).Where(sale => sale.StoreId == 1).ToList();

        foreach (
            var model in new[]
            {
                Http.Forecaster<Sale>("task-sales"),
                Grains.Forecaster<Sale>("task-sales"),
            }
        )
        {
            var next = await model.ForecastNextAsync(sales[1], null, Cancel);
            Assert.Equivalent(
                next.Select(step => step with { Id = null }),
                (await model.ForecastAsync(future, Cancel)).Select(step => step with { Id = null }),
                strict: true
            );
            Assert.All(next, (step, i) => Assert.Equal(future[i].Units, step.Value, 6.0));
            Assert.All(next, step =>
                Assert.True(step.Lower < step.Value && step.Value < step.Upper)
            );
            Assert.True(await model.ReportOutcomeAsync(next[2].Id, future[2].Units, Cancel));
        }

        var priced = await Http.TrainForecasterAsync(
            sales.Take(200),
            sale => sale.Units,
            "task-sales",
            options with
            {
                Known = [sale => sale.Price],
            },
            Cancel
        );
        Assert.Equal(2, (await priced.Model.ForecastAsync(future, Cancel))[0].Version);
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            priced.Model.ForecastNextAsync(sales[1], null, Cancel)
        );
    }

    [Fact]
    public async Task Months_without_a_row_are_zero_or_unknown_as_the_options_say()
    {
        var months = Draw(120, (i, _) => new MonthlySale(2011 + (i / 12), (i % 12) + 1, 30))
            .Where((_, i) => i % 5 is 0 or 4)
            .ToList();
        var options = new ForecastOptions<MonthlySale>
        {
            Time = sale => new { sale.Year, sale.Month },
            Step = "month",
            Horizon = 5,
            Iterations = 5,
        };

        Assert.Equal(12, await ForecastAsync("task-zeros", options), 3.0);
        Assert.Equal(
            30,
            await ForecastAsync("task-gaps", options with { GapsAreZero = false }),
            3.0
        );

        async Task<double> ForecastAsync(string name, ForecastOptions<MonthlySale> chosen)
        {
            var trained = await Http.TrainForecasterAsync(
                months,
                sale => sale.Units,
                name,
                chosen,
                Cancel
            );
            var next = await trained.Model.ForecastNextAsync(months[0], null, Cancel);
            return next.Average(step => step.Value);
        }
    }

    [Fact]
    public async Task Months_in_two_properties_are_summed_to_quarters()
    {
        var months = Draw(48, (i, random) =>
            new MonthlySale(2021 + (i / 12), (i % 12) + 1, 100 + random.Next(3))
        );
        var options = new ForecastOptions<MonthlySale>
        {
            Time = sale => new { sale.Year, sale.Month },
            Step = "quarter",
            Horizon = 2,
            Iterations = 5,
        };

        var trained = await Http.TrainForecasterAsync(
            months,
            sale => sale.Units,
            "task-quarters",
            options,
            Cancel
        );
        var next = await trained.Model.ForecastNextAsync(months[0], null, Cancel);
        var april = await trained.Model.ForecastAsync([new(2025, 4, 0)], Cancel);

        Assert.Equal(["2025-1", "2025-4"], next.Select(step => step.Period));
        Assert.Equal(303, next[1].Value, 6.0);
        Assert.Equal(next[1].Value, april[0].Value);
        Assert.Equal("2025-4", april[0].Period);
    }

    [Fact]
    public async Task Candidates_are_ranked_by_unrounded_scores_and_a_worse_ranker_stays_out()
    {
        var hits = Draw(1_500, (i, random) =>
            new Hit(
                i / 10,
                (i % 5) + random.NextDouble(),
                random.NextDouble(),
                (uint)(i % 5 * random.Next(2, 4) / 3)
            )
        );
        var options = new RankingOptions<Hit> { Query = hit => hit.GroupId };
        var trained = await Http.TrainRankerAsync(
            hits,
            hit => hit.Label,
            "task-hits",
            options,
            Cancel
        );

        var ranked = await Grains
            .Ranker<Hit>("task-hits")
            .RankAsync([hits[0], hits[4], hits[2]], Cancel);
        Assert.Equal([hits[4], hits[2], hits[0]], ranked.Select(each => each.Candidate));
        Assert.True(await trained.Model.ReportOutcomeAsync(ranked[0].Id, 4, Cancel));

        var configured = await Http.TrainAsync(
            hits,
            hit => hit.Label,
            "task-grades",
            new() { Yaml = "output_features: [{name: Label, type: ranking, query: GroupId}]" },
            Cancel
        );
        var worst = await configured.PredictAsync(hits[0], Cancel);
        Assert.True(worst.Score < 0);
        Assert.Equal(ranked[2].Score, worst.Score);

        var blind = await Grains.TrainRankerAsync(
            hits,
            hit => hit.Label,
            "task-hits",
            options with
            {
                Ignore = [hit => hit.Match],
            },
            Cancel
        );
        Assert.Equal(TrainingOutcome.Rejected, blind.Result.Outcome);
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            Http.AnomalyDetector<Hit>("task-hits").DetectAsync(hits[0], Cancel)
        );
    }

    [Fact]
    public async Task Anomalies_have_scores_and_name_their_properties()
    {
        var payments = Draw(500, (_, random) =>
            new Payment(
                new(Math.Exp(6 * random.NextDouble() * random.NextDouble())),
                random.NextDouble()
            )
        );
        await Grains.TrainAnomalyDetectorAsync(payments.Take(400), "task-odd", null, Cancel);
        var trained = await Http.TrainAnomalyDetectorAsync(
            payments,
            "task-odd",
            new() { Rate = 0.05 },
            Cancel
        );

        foreach (var model in new[] { trained.Model, Grains.AnomalyDetector<Payment>("task-odd") })
        {
            var found = await model.DetectManyAsync([new(new(2), 0.5), new(new(900), 0.5)], Cancel);
            Assert.Equal([false, true], found.Select(each => each.IsAnomaly));
            Assert.True(found[1].Score > found[0].Score);
            Assert.Equal("Total.Amount", found[1].Reasons[0]);
            Assert.Equal(2, found[1].Version);
            Assert.True(await model.ReportOutcomeAsync(found[1].Id, true, Cancel));
        }
    }

    [Fact]
    public async Task Auto_searches_once_for_the_same_rows_and_keeps_a_count_a_quantity()
    {
        var rows = Draw(300, (i, random) =>
            new Hit(0, (i % 5) + (random.NextDouble() / 2), random.NextDouble(), (uint)(i % 5))
        );
        var options = new TrainingOptions<Hit>
        {
            Kind = ModelKind.Auto,
            Budget = TimeSpan.FromSeconds(3),
        };

        var first = await Grains.TrainAsync(rows, row => row.Label, "task-auto", options, Cancel);
        var again = await Http.TrainAsync(rows, row => row.Label, "task-auto", options, Cancel);

        Assert.Equal(TrainingOutcome.Promoted, first.Outcome);
        Assert.Equal(TrainingOutcome.Unchanged, again.Outcome);
        Assert.Equal(first.Run.Version, again.Run.Version);
        Assert.Equal(3, (await again.PredictAsync(rows[3], Cancel)).Score!.Value, 0.5);
    }

    private sealed record Sale(int StoreId, DateOnly Day, decimal Price, int Units);

    private sealed record MonthlySale(int Year, int Month, int Units);

    private sealed record Hit(int GroupId, double Match, double Noise, uint Label);

    private sealed record Money(double Amount);

    private sealed record Payment(Money Total, double Hour);
}
