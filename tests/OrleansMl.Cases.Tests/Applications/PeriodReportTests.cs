using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Cases.Tests.Typed;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Cases.Tests.Applications;

public sealed class PeriodReportTests(CasesSilo silo) : TypedTest(silo)
{
    private const double MissCost = 3;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    [Fact]
    public async Task Each_period_has_the_loss_and_cost_of_its_own_predictions_after_corrections_and_a_rollback()
    {
        const string Name = "reported-parcels";
        var parcels = Draw(1_310, (i, random) =>
            {
                var km = random.Next(800);
                return new Parcel(i, km, km + random.Next(-150, 150) > (i < 300 ? 500 : 400));
            })
            .ToArray();
        using var app = await StartAppAsync(Grains, services => services.AddModel(
                Name,
                (Parcel parcel) => parcel.Late,
                _ => parcels[..300],
                new()
                {
                    Key = parcel => parcel.Number,
                    MinOutcomes = 100_000,
                    Training = new()
                    {
                        Kind = ModelKind.Linear,
                        Costs = new(FalseNegative: MissCost),
                    },
                }
            ));
        var model = app.Services.GetRequiredService<IPredictor<Parcel, bool>>();
        await model.WaitUntilReadyAsync(Cancel);
        await model.RetrainAsync(Cancel);

        var start = Now;
        var early = await ServeAsync(parcels[300..1_000]);
        var waiting = await model.GetReportAsync(start, cancellationToken: Cancel);
        await model.RetrainAsync(Cancel);

        var middle = Now;
        var late = await ServeAsync(parcels[1_000..1_300]);
        await model.PredictManyAsync(parcels[1_300..], Cancel);
        for (var i = 0; i < 5; i++)
        {
            var parcel = parcels[300 + i] with { Late = !parcels[300 + i].Late };
            parcels[300 + i] = parcel;
            await model.ReportOutcomeAsync(
                early[i].Id,
                new OutcomeReport { Label = parcel.Late ? "true" : "false", Correction = true },
                Cancel
            );
        }

        await model.RetrainAsync(Cancel);
        await Api.Models.MoveAliasAsync(Name, "champion", 1, cancellationToken: Cancel);
        await model.RetrainAsync(Cancel);
        await Api.Models.StopRetrainingAsync(Name, Cancel);
        var first = await Api.Models.GetRetrainingReportAsync(Name, start, middle, Cancel);
        var second = await model.GetReportAsync(middle, cancellationToken: Cancel);

        // The first version serves again.
        var never = await Http.Predictor<Parcel, bool>(Name, parcel => parcel.Late)
            .PredictManyAsync(parcels[1_000..1_300], Cancel);

        Assert.Equal(
            (700, 700, 700, 0),
            (waiting.Predictions, waiting.Outcomes, waiting.WaitingOutcomes, waiting.Scored)
        );
        Assert.Contains("cannot be judged", waiting.Verdict);
        Assert.Equal(
            (700, 700, 700, 0),
            (first.Predictions, first.Outcomes, first.Scored, first.OpenPredictions)
        );
        Assert.Equal(
            (1, 0, 1, 0),
            (first.Cycles, first.FailedCycles, first.Promotions, first.Rollbacks)
        );
        AssertScores(early, parcels[300..1_000], first.Loss, first.Cost);
        Assert.Equal(
            (310, 300, 300, 10),
            (second.Predictions, second.Outcomes, second.Scored, second.OpenPredictions)
        );
        Assert.Equal((2, 1), (second.Cycles, second.Rollbacks));
        AssertScores(late, parcels[1_000..1_300], second.Loss, second.Cost);
        AssertScores(
            never,
            parcels[1_000..1_300],
            second.FirstVersion!.Loss,
            second.FirstVersion.Cost
        );

        var rate = parcels[..300].Average(parcel => parcel.Late ? 1.0 : 0);
        Assert.Equal(
            parcels[300..1_000].Average(parcel => -Math.Log(parcel.Late ? rate : 1 - rate)),
            first.Constant!.Loss,
            1e-4
        );
        Assert.Equal(
            parcels[300..1_000].Average(parcel => parcel.Late ? 0 : 1.0),
            first.Constant.Cost!.Value,
            1e-4
        );
        Assert.StartsWith(
            "The served predictions were better than a constant: on 700 outcomes, their cost per row",
            first.Verdict
        );

        var reversed = await Assert.ThrowsAsync<OrleansMlException>(() =>
            model.GetReportAsync(middle, start, Cancel)
        );
        Assert.Contains("since: expected a time before until", reversed.Message);

        async Task<IReadOnlyList<Prediction<bool>>> ServeAsync(Parcel[] some)
        {
            var predictions = await model.PredictManyAsync(some, Cancel);
            await Api.Models.SendFeedbackAsync(
                Name,
                [
                    .. some.Select(parcel => new OutcomeReport
                    {
                        Key = $"{parcel.Number}",
                        Label = parcel.Late ? "true" : "false",
                    }),
                ],
                Cancel
            );
            return predictions;
        }
    }

    [Fact]
    public async Task A_row_that_is_held_for_its_label_is_scored_once_it_is_accepted()
    {
        const string Name = "reported-trips";
        var trips = Draw(400, (i, random) => new Trip(i % 50, (3 * (i % 50)) + random.NextDouble()))
            .ToArray();
        var model = await Http.TrainAsync(
            trips[..300],
            trip => trip.Minutes,
            Name,
            new() { Kind = ModelKind.Linear },
            Cancel
        );
        var off = await Assert.ThrowsAsync<OrleansMlException>(() =>
            model.GetReportAsync(DateTimeOffset.MinValue, null, Cancel)
        );
        await Api.Models.StartRetrainingAsync(Name, new() { MinOutcomes = 100_000 }, Cancel);
        await model.RetrainAsync(Cancel);

        trips[399] = trips[399] with { Minutes = 99_999 };
        var predictions = await model.PredictManyAsync(trips[300..], Cancel);
        await Task.WhenAll(
            predictions.Select(
                (each, i) => model.ReportOutcomeAsync(each.Id, trips[300 + i].Minutes, Cancel)
            )
        );
        await model.RetrainAsync(Cancel);
        var held = await ReportAsync();
        await Api.Models.RetrainAsync(Name, accept: true, Cancel);
        await model.RetrainAsync(Cancel);
        var accepted = await ReportAsync();

        Assert.Contains("Continuous training is off", off.Message);
        Assert.Equal(KeyValuePair.Create("implausible_labels", 1L), Assert.Single(held.HeldRows));
        Assert.Equal((100, 99, "rmse"), (held.Outcomes, held.Scored, held.Metric));
        Assert.Equal(1, held.Loss!.Value / Rmse(99), 1e-3);
        Assert.Null(held.Cost);
        Assert.Empty(accepted.HeldRows);
        Assert.Equal((100, 100), (accepted.Outcomes, accepted.Scored));
        Assert.Equal(1, accepted.Loss!.Value / Rmse(100), 1e-3);

        Task<RetrainingReport> ReportAsync() =>
            model.GetReportAsync(DateTimeOffset.MinValue, DateTimeOffset.MaxValue, Cancel);

        double Rmse(int rows) =>
            Math.Sqrt(
                predictions
                    .Take(rows)
                    .Select((each, i) => Math.Pow(each.Value - trips[300 + i].Minutes, 2))
                    .Average()
            );
    }

    [Fact]
    public async Task The_rule_is_scored_on_the_rows_that_it_served_and_on_those_of_the_model()
    {
        var trips = Draw(400, (i, random) => new Trip(i % 50, (3 * (i % 50)) + random.NextDouble()))
            .ToArray();
        using var app = await StartAppAsync(Http, services => services.AddModel(
                "reported-rule",
                (Trip trip) => trip.Minutes,
                new()
                {
                    Rule = trip => 2 * trip.Km,
                    MinOutcomes = 100_000,
                    Training = new() { Kind = ModelKind.Linear },
                }
            ));
        var model = app.Services.GetRequiredService<IPredictor<Trip, double>>();
        await model.WaitUntilReadyAsync(Cancel);

        List<double> errors = [];
        foreach (var some in trips.Chunk(300))
        {
            var predictions = await model.PredictManyAsync(some, Cancel);
            errors.AddRange(predictions.Zip(some, (each, trip) => each.Value - trip.Minutes));
            await Task.WhenAll(
                predictions.Zip(some, (each, trip) =>
                    model.ReportOutcomeAsync(each.Id, trip.Minutes, Cancel)
                )
            );
            await model.RetrainAsync(Cancel);
        }

        var report = await model.GetReportAsync(DateTimeOffset.MinValue, cancellationToken: Cancel);

        Assert.Equal((400, 400), (report.Scored, report.Rule!.Rows));
        Assert.Equal(Math.Sqrt(errors.Average(error => error * error)), report.Loss!.Value, 1e-3);
        Assert.Equal(
            Math.Sqrt(trips.Average(trip => Math.Pow((2 * trip.Km) - trip.Minutes, 2))),
            report.Rule.Loss,
            1e-3
        );
        Assert.True(report.Loss < report.Rule.Loss);
    }

    private static void AssertScores(
        IReadOnlyList<Prediction<bool>> predictions,
        Parcel[] parcels,
        double? loss,
        double? cost
    )
    {
        var rows = predictions.Zip(parcels).ToList();
        Assert.Equal(
            rows.Average(row => Math.Min(12, -Math.Log(row.First.ProbabilityOf(row.Second.Late)))),
            loss!.Value,
            1e-4
        );
        Assert.Equal(
            rows.Average(row =>
                row.First.Value == row.Second.Late ? 0
                : row.Second.Late ? MissCost
                : 1
            ),
            cost!.Value,
            1e-4
        );
    }

    private sealed record Parcel(int Number, int Km, bool Late);

    private sealed record Trip(double Km, double Minutes);
}
