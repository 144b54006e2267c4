using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Tests.Privacy;
using OrleansMl.Updates.Measurements;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Tests;

/// <summary>Compares what the cluster computes from the devices' sums with the pooled rows.</summary>
public sealed class MeasurementTests(ITestOutputHelper output)
{
    private const int Trials = 100;
    private const int PerDevice = 20;
    private const int ScaleBits = 20;

    private static readonly DeviceScoring Binary = new()
    {
        Output = "p",
        Classes = ["no", "yes"],
        Bins = 32,
        Threshold = 0.5,
        Positive = 1,
        Max = 8,
    };

    [Theory]
    [InlineData(0, 0, 10)]
    [InlineData(2_000, 0, 400)]
    [InlineData(1, 0, 10)]
    [InlineData(-30, 100, 10)]
    public void Synthetic_rows_have_missing_values_because_statistics_can_hide_them(
        int missing,
        int margin,
        int rows
    )
    {
        var column = new FederatedColumn
        {
            Column = new() { Name = "plan", Values = ["free"] },
            Counts = [8_000],
            Missing = missing,
        };

        var lines = SyntheticRows.ToJsonLines(
            new()
            {
                Examples = 10_000,
                CountMargin = margin,
                Columns = [column],
            }
        );

        Assert.Equal(rows, lines.AsSpan().Count("null"));
    }

    // With many devices the noise is small, and the width of the bins matters instead.
    [Theory]
    [InlineData(300)]
    [InlineData(1_000)]
    public void With_noise_the_intervals_of_an_evaluation_cover_the_pooled_metrics(int devices)
    {
        var spec = Job("evaluation: {source: devices}\nmodel: {start: churn}\nstop: {rounds: 0}");
        var plan = MeasurementPlans.ForEvaluation(spec, Binary);

        AssertCoverage(random =>
        {
            var rows = Enumerable.Range(0, devices).Select(_ => Scored(random)).ToList();
            var sums = Add(
                spec,
                plan,
                rows,
                (each, row) =>
                    each.AddOutputs(
                        row.IsPositive ? 1 : 0,
                        [
                            [row.Score],
                        ]
                    ),
                random
            );
            return (
                MeasuredEvaluation.Compute(sums).Own.ConfidenceIntervals,
                PooledMetrics([.. rows.SelectMany(own => own)])
            );
        });
    }

    [Fact]
    public void With_noise_the_intervals_of_a_column_cover_its_pooled_mean_and_quantiles()
    {
        var spec = Job("statistics: {columns: [{name: age, min: 0, max: 100}]}");
        var plan = MeasurementPlans.ForStatistics(spec);

        AssertCoverage(random =>
        {
            List<double[]> rows =
            [
                .. Enumerable
                    .Range(0, 300)
                    .Select(_ =>
                        Enumerable
                            .Range(0, PerDevice)
                            .Select(_ => 18 + (70 * random.NextDouble() * random.NextDouble()))
                            .ToArray()
                    ),
            ];
            var column = MeasuredStatistics
                .Compute(Add(spec, plan, rows, (each, age) => each.AddValues([age]), random))
                .Statistics.Columns[0];

            var ages = rows.SelectMany(own => own).Order().ToList();
            var pooled = column.Quantiles.Keys.ToDictionary(
                name => name,
                name => ages[ages.Count * int.Parse(name[1..], provider: null) / 100]
            );
            return (column.Intervals, new(pooled) { ["mean"] = ages.Average() });
        });
    }

    [Fact]
    public void No_device_exceeds_the_norm_that_the_noise_is_calibrated_for()
    {
        var spec = Job("evaluation: {source: devices}\nmodel: {start: churn}\nstop: {rounds: 0}");
        var compared = new DeviceFile { Sha256 = default, Bytes = 0 };
        foreach (
            var scoring in (DeviceScoring[])
                [Binary, Binary with { Classes = [], Bins = 0, Max = 1 }]
        )
        foreach (
            var (target, first, second) in (List<(double, double, double)>)
                [(1, 0, 1), (1, 1, 1), (0, 1, 1), (1, 0, 0)]
        )
        {
            var plan = MeasurementPlans.ForEvaluation(spec, scoring with { Compared = compared });
            var sums = new MeasurementSums(plan, examples: 1_000);
            foreach (var _ in sums.Chosen)
                sums.AddOutputs(
                    scoring.Classes.Count > 0 ? target : 9 * target,
                    [
                        [first],
                        [second],
                    ]
                );

            Assert.InRange(
                Math.Sqrt(sums.ToValues().Sum(value => (double)value * value)),
                PerDevice,
                MeasurementLayout.MaxNorm(plan)
            );
        }
    }

    [Fact]
    public void Perfect_scores_on_twelve_positives_have_wide_intervals()
    {
        var scores = EvaluateExactly(
            Binary,
            [.. Enumerable.Range(0, 100).Select(i => i < 12 ? (1.0, 0.9) : (0, 0.1))]
        );

        // Wilson's interval for 12 of 12 begins at 0.7575.
        var intervals = scores.ConfidenceIntervals;
        foreach (var metric in (string[])["precision", "recall", "roc_auc"])
            Assert.Equal(0.7575, intervals[metric].Low, precision: 4);
        Assert.InRange(intervals["f1"].Low, 0.8, 0.9);
        Assert.InRange(intervals["accuracy"].Low, 0.95, 0.97);
    }

    [Fact]
    public void The_baseline_is_the_best_constant_for_the_held_out_examples()
    {
        var classes = EvaluateExactly(Binary, [(1, 0.5), (0, 0.5), (0, 0.5), (0, 0.5)]).Baseline;
        var number = EvaluateExactly(
            Binary with
            {
                Classes = [],
                Bins = 0,
            },
            [(1, 0), (5, 0)]
        ).Baseline;

        Assert.Equal(0.75, classes["accuracy"]);
        Assert.Equal(0.5623, classes["log_loss"], precision: 4);
        Assert.Equal(2, number["rmse"], precision: 4);
    }

    [Theory]
    [InlineData(0.1, false)]
    [InlineData(5, true)]
    public void Noise_that_hides_the_errors_gets_a_note(double noise, bool hasNote)
    {
        var number = Binary with { Classes = [], Bins = 0 };
        var sums = Sum(number, [.. Enumerable.Repeat((1.0, 3.0), 100)]) with { Noise = noise };

        Assert.Equal(
            hasNote,
            MeasuredEvaluation.Compute(sums).Notes.Any(note => note.Contains("rmse_high"))
        );
    }

    [Fact]
    public void A_noisy_matrix_that_contradicts_the_accuracy_is_left_out()
    {
        var sums = Sum(Binary, [.. Enumerable.Range(0, 100).Select(i => (i % 2.0, i % 2.0))]) with
        {
            Noise = 5,
        };
        Assert.Equal(50, MeasuredEvaluation.Compute(sums).Own.ConfusionMatrix[1][1]);

        sums.Values[MeasurementLayout.Header + MeasurementLayout.Score] = -3;
        var result = MeasuredEvaluation.Compute(sums);

        Assert.Empty(result.Own.ConfusionMatrix);
        Assert.Contains(result.Notes, note => note.Contains("confusion matrix"));
    }

    [Fact]
    public void A_gain_whose_variance_is_rounded_away_is_not_significant()
    {
        const double Step = 1.0 / (1 << 16);
        var spec = Job("evaluation: {source: devices}\nmodel: {start: churn}\nstop: {rounds: 0}");
        var compared = new DeviceFile { Sha256 = default, Bytes = 0 };
        var plan = MeasurementPlans.ForEvaluation(
            spec,
            Binary with
            {
                Classes = [],
                Bins = 0,
                Compared = compared,
            }
        );
        var sums = new MeasurementSums(plan, examples: 3);
        foreach (var error in (double[])[1.001, 0.999, 1.001])
            sums.AddOutputs(
                0,
                [
                    [1],
                    [error],
                ]
            );
        var rounded = Array.ConvertAll(sums.ToValues(), sum => Step * Math.Round(sum / Step));

        var scores = MeasuredEvaluation.Compute(new(plan, rounded, 1, 0) { Resolution = Step }).Own;

        Assert.True(scores.Metrics["mae_gain"] > 0);
        Assert.True(scores.ConfidenceIntervals["mae_gain"].Low < 0);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(20)]
    public void The_intervals_of_a_number_cover_its_metrics_and_are_narrow_in_a_generous_range(
        int reach
    )
    {
        const double Step = 1.0 / (1 << 15);
        var plan = Sum(Binary with { Classes = [], Bins = 0, Min = -reach, Max = reach }, []).Plan;

        AssertCoverage(random =>
        {
            var totals = new double[plan.Length];
            for (var device = 0; device < 200; device++)
            {
                var sums = new MeasurementSums(plan, examples: 1);
                var predicted = Normal();
                sums.AddOutputs(
                    predicted + Normal(),
                    [
                        [predicted],
                    ]
                );
                foreach (var (i, value) in sums.ToValues().Index())
                    totals[i] += Step * Math.Round(value / Step);
            }

            var scores = MeasuredEvaluation
                .Compute(new(plan, totals, 200, 0) { Resolution = Step })
                .Own;
            Assert.InRange(scores.Metrics["r2"] - scores.ConfidenceIntervals["r2"].Low, 0, 0.3);
            return (scores.ConfidenceIntervals, new() { ["rmse"] = 1, ["r2"] = 0.5 });

            double Normal() =>
                Math.Sqrt(-2 * Math.Log(1 - random.NextDouble()))
                * double.CosPi(2 * random.NextDouble());
        });
    }

    private static Evaluation EvaluateExactly(
        DeviceScoring scoring,
        (double Target, double Output)[] rows
    ) => MeasuredEvaluation.Compute(Sum(scoring, rows)).Own;

    private static MeasuredSums Sum(DeviceScoring scoring, (double Target, double Output)[] rows)
    {
        var spec = FederatedDocument
            .Parse(
                "name: phones\nevaluation: {source: devices}\nmodel: {start: churn}\nstop: {rounds: 0}"
            )
            .Resolve(null, null, "");
        var plan = MeasurementPlans.ForEvaluation(spec, scoring);
        var sums = new MeasurementSums(plan, rows.Length);
        foreach (var (target, predicted) in rows)
            sums.AddOutputs(
                target,
                [
                    [predicted],
                ]
            );

        var values = Array.ConvertAll(sums.ToValues(), value => (double)value);
        return new(plan, values, Devices: 1, Noise: 0);
    }

    private static FederatedSpec Job(string sections) =>
        FederatedPlanner.FindNoise(
            FederatedDocument
                .Parse($"name: phones\nprivacy: {{type: central, epsilon: 4, clip: 1}}\n{sections}")
                .Resolve(null, null, "")
        );

    /// <summary>Devices differ in how many of their examples are positive.</summary>
    private static (bool IsPositive, double Score)[] Scored(Random random)
    {
        var share = 0.1 + (0.5 * random.NextDouble());
        return
        [
            .. Enumerable
                .Range(0, random.Next(10, PerDevice + 1))
                .Select(_ =>
                {
                    var isPositive = random.NextDouble() < share;
                    var logit =
                        (isPositive ? 0.6 : -1.2)
                        + (3 * (random.NextDouble() + random.NextDouble() - 1));
                    return (isPositive, 1 / (1 + Math.Exp(-logit)));
                }),
        ];
    }

    private static Dictionary<string, double> PooledMetrics((bool IsPositive, double Score)[] rows)
    {
        double positives = rows.Count(row => row.IsPositive),
            predicted = rows.Count(row => row.Score > 0.5);
        double hits = rows.Count(row => row is { IsPositive: true, Score: > 0.5 });
        var ranks = rows.OrderBy(row => row.Score)
            .Index()
            .Where(row => row.Item.IsPositive)
            .Sum(row => row.Index + 1.0);
        return new()
        {
            ["accuracy"] = rows.Average(row => row.IsPositive == row.Score > 0.5 ? 1.0 : 0),
            ["log_loss"] = rows.Average(row =>
                -Math.Log(row.IsPositive ? row.Score : 1 - row.Score)
            ),
            ["precision"] = hits / predicted,
            ["recall"] = hits / positives,
            ["f1"] = 2 * hits / (predicted + positives),
            ["roc_auc"] =
                (ranks - (positives * (positives + 1) / 2))
                / (positives * (rows.Length - positives)),
        };
    }

    private static MeasuredSums Add<T>(
        FederatedSpec spec,
        DeviceMeasurement plan,
        List<T[]> devices,
        Action<MeasurementSums, T> add,
        Random random
    )
    {
        var totals = new long[plan.Length];
        foreach (var rows in devices)
        {
            var sums = new MeasurementSums(plan, rows.Length);
            foreach (var index in sums.Chosen)
                add(sums, rows[index]);
            foreach (var (i, value) in sums.ToValues().Index())
                totals[i] += (long)Math.ScaleB(value, ScaleBits);
        }

        var deviation = DiscreteGaussian.Deviation(
            spec.Privacy!.Noise,
            MeasurementLayout.MaxNorm(plan),
            ScaleBits,
            plan.Length
        );
        new DiscreteGaussian(new SeededBytes(random.Next())).Add(totals, deviation);
        return new(
            plan,
            Array.ConvertAll(totals, total => Math.ScaleB(total, -ScaleBits)),
            devices.Count,
            Math.ScaleB(deviation, -ScaleBits)
        );
    }

    private void AssertCoverage(
        Func<
            Random,
            (
                IReadOnlyDictionary<string, ConfidenceInterval> Intervals,
                Dictionary<string, double> Pooled
            )
        > trial
    )
    {
        var trials = Enumerable.Range(1, Trials).Select(seed => trial(new Random(seed))).ToList();
        foreach (var name in trials[0].Pooled.Keys)
        {
            var covered = trials.Count(each =>
                each.Intervals[name].Low <= each.Pooled[name]
                && each.Pooled[name] <= each.Intervals[name].High
            );
            var width = trials.Average(each =>
                (each.Intervals[name].High - each.Intervals[name].Low) / each.Pooled[name]
            );
            output.WriteLine(
                $"{name}: covered in {covered} of {Trials} trials; the interval is {width:P0} of the value"
            );

            Assert.InRange(covered, 90, Trials);
            // An interval that spans everything would cover too.
            Assert.InRange(width, 0, name == "log_loss" ? 1.5 : 1);
        }
    }
}
