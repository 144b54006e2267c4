using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Outcomes;

public sealed class CalibrationStateTests
{
    private const int Batches = 40;
    private const int BatchRows = 250;

    [Theory]
    [InlineData(1, 1.0)]
    [InlineData(2, 1.04)]
    [InlineData(3, 0.96)]
    public void Intervals_cover_their_fraction_while_the_errors_grow_or_shrink(
        int seed,
        double growth
    )
    {
        var random = new Random(seed);
        var policy = new RetrainingPolicy { Interval = 0.8 };
        var state = new CalibrationState();
        List<bool> covered = [];

        for (var batch = 0; batch < Batches; batch++)
        {
            var at = DateTimeOffset.UnixEpoch.AddDays(batch);
            List<(LoggedPrediction, GroundTruth)> rows = [];
            for (var row = 0; row < BatchRows; row++)
            {
                var predicted = 100 + (900 * random.NextDouble());
                var error =
                    0.02 * predicted * Math.Pow(growth, batch) * Math.Log(random.NextDouble());
                var actual = predicted - error;
                rows.Add(
                    (new("", row, 1, "", at, new() { Number = predicted }), new(null, actual))
                );
                if (state.Find(policy)?.IntervalOf(predicted) is var (lower, upper))
                    covered.Add(lower <= actual && actual <= upper);
            }

            state = state.Add(policy, rows, at.AddHours(1));
        }

        Assert.InRange(covered.Average(each => each ? 1.0 : 0), 0.77, 0.83);
    }

    [Fact]
    public void Overconfident_and_biased_probabilities_become_the_true_ones()
    {
        var random = new Random(1);
        var policy = new RetrainingPolicy { Calibrate = true };
        var state = new CalibrationState();

        for (var batch = 0; batch < Batches; batch++)
        {
            var logits = Enumerable.Range(0, BatchRows).Select(_ => (6 * random.NextDouble()) - 3);
            state = state.Add(policy, [.. logits.Select(Draw)], DateTimeOffset.UnixEpoch);
        }

        Assert.All([-2.0, 0, 2], logit =>
            Assert.Equal(
                Sigmoid(logit),
                state.Find(policy)!.Apply(["no", "yes"], [1 - Distort(logit), Distort(logit)])[1],
                tolerance: 0.05
            )
        );

        (LoggedPrediction, GroundTruth) Draw(double logit)
        {
            var value = new PredictedValue
            {
                Label = Distort(logit) > 0.5 ? "yes" : "no",
                Probabilities = new Dictionary<string, double>
                {
                    ["no"] = 1 - Distort(logit),
                    ["yes"] = Distort(logit),
                },
            };
            var label = random.NextDouble() < Sigmoid(logit) ? "yes" : "no";
            return (new("", 0, 1, "", default, value), new(label, null));
        }
    }

    private static double Distort(double logit) => Sigmoid((2 * logit) + 1);

    private static double Sigmoid(double logit) => 1 / (1 + Math.Exp(-logit));
}
