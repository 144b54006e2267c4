using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Tests.Training.Metrics;

/// <summary>Checks by simulation how often the 95% intervals contain the score that they are about.</summary>
public sealed class ConfidenceIntervalTests
{
    private const int Samples = 300;
    private static readonly string[] OfClasses = ["roc_auc", "pr_auc", "log_loss", "accuracy"];
    private static readonly string[] OfNumbers = ["rmse", "mae", "r2"];

    private readonly Random _random = new(11);

    [Fact]
    public void Splits_whose_intervals_have_different_methods_are_named()
    {
        var test = new Evaluation
        {
            Split = "test",
            Examples = 10,
            Metrics = new Dictionary<string, double>(),
            IntervalMethod = "assume independent rows",
        };
        var folds = test with { Split = "cross_validation", IntervalMethod = "allow for overlap" };

        Assert.Equal("assume independent rows", MetricIntervals.MethodOf([test]));
        Assert.Equal(
            "allow for overlap (cross_validation), and assume independent rows (test)",
            MetricIntervals.MethodOf([folds, test])
        );
    }

    [Theory]
    [InlineData(0.0)]
    [InlineData(-3.8)]
    public void Intervals_of_a_classifier_cover_the_population_score_also_with_a_rare_class(
        double intercept
    )
    {
        var truth = Classifier(300_000, intercept, _ => 0).Compute();

        var coverage = Coverage(OfClasses, () =>
            (Classifier(600, intercept, _ => 0), RowDependence.None, truth)
        );

        Assert.All(coverage, metric => Assert.InRange(metric.Value, 0.91, 0.99));
    }

    [Fact]
    public void Intervals_of_a_regressor_cover_the_population_score_with_skewed_errors()
    {
        var truth = Regressor(300_000, _ => Math.Exp(0.5 * Normal())).Compute();

        var coverage = Coverage(OfNumbers, () =>
            (Regressor(400, _ => Math.Exp(0.5 * Normal())), RowDependence.None, truth)
        );

        Assert.All(coverage, metric => Assert.InRange(metric.Value, 0.91, 0.99));
    }

    [Fact]
    public void Intervals_of_repeated_entities_cover_only_when_they_know_the_groups()
    {
        const int Size = 20;
        const int Rows = 40 * Size;
        var truth = Classifier(300_000, -1, _ => 1.5 * Normal()).Compute();
        var groups = new RowDependence
        {
            Groups = [.. Enumerable.Range(0, Rows).Select(row => (double)(row / Size))],
        };

        var grouped = Coverage(OfClasses, () => (Sample(), groups, truth));
        var naive = Coverage(OfClasses, () => (Sample(), RowDependence.None, truth));

        Assert.All(grouped, metric => Assert.InRange(metric.Value, 0.9, 0.99));
        Assert.InRange(naive["log_loss"], 0, 0.8);

        BinaryMetrics Sample()
        {
            double[] effects = [.. Enumerable.Range(0, Rows / Size).Select(_ => 1.5 * Normal())];
            return Classifier(Rows, -1, row => effects[row / Size]);
        }
    }

    [Fact]
    public void Intervals_of_a_time_series_cover_the_next_period_only_when_they_know_the_time()
    {
        const int Days = 40;
        const int RowsPerDay = 25;
        var times = new RowDependence
        {
            Times =
            [
                .. Enumerable.Range(0, Days * RowsPerDay).Select(row => (double)(row / RowsPerDay)),
            ],
        };

        var timed = Coverage(OfNumbers, () => TwoPeriods(times));
        var naive = Coverage(OfNumbers, () => TwoPeriods(RowDependence.None));

        // Eight periods cannot show all of a drift this slow, so the coverage stays a little below 95%.
        Assert.All(timed, metric => Assert.InRange(metric.Value, 0.87, 0.99));
        Assert.All(naive, metric => Assert.InRange(metric.Value, 0, 0.5));

        // The size of the errors drifts from day to day, with a memory of about ten days.
        (OutputMetrics, RowDependence, IReadOnlyDictionary<string, double>) TwoPeriods(
            RowDependence dependence
        )
        {
            var level = 0.3 * Normal();
            double[] scales =
            [
                .. Enumerable
                    .Range(0, 2 * Days)
                    .Select(_ => Math.Exp(level = (0.9 * level) + (0.13 * Normal()))),
            ];
            var evaluated = Regressor(Days * RowsPerDay, row => scales[row / RowsPerDay]);
            var later = Regressor(Days * RowsPerDay, row => scales[Days + (row / RowsPerDay)]);
            return (evaluated, dependence, later.Compute());
        }
    }

    [Fact]
    public void Overlapping_folds_widen_an_interval_by_the_correction_of_Nadeau_and_Bengio()
    {
        var metrics = Regressor(5_000, _ => 1);

        var holdOut = Intervals(metrics, RowDependence.None)["mae"];
        var fiveFolds = Intervals(metrics, new RowDependence { FoldOverlap = 5 / 4.0 })["mae"];

        Assert.Equal(
            1.5,
            Math.Log(fiveFolds.High / fiveFolds.Low) / Math.Log(holdOut.High / holdOut.Low),
            6
        );
    }

    [Fact]
    public void A_perfect_score_on_few_rows_is_not_certain_and_a_single_group_gives_no_interval()
    {
        var metrics = new BinaryMetrics();
        for (var row = 0; row < 20; row++)
            metrics.Add([row < 5 ? 1 : 0], [row < 5]);

        var intervals = Intervals(metrics, RowDependence.None);

        // Wilson's interval for 20 of 20 begins at 0.84.
        Assert.InRange(intervals["accuracy"].Low, 0.8, 0.86);
        Assert.InRange(intervals["roc_auc"].Low, 0.6, 0.9);
        Assert.Equal(1, intervals["pr_auc"].High, 9);
        Assert.Empty(Intervals(metrics, new RowDependence { Groups = new double[20] }));
    }

    private static IReadOnlyDictionary<string, ConfidenceInterval> Intervals(
        OutputMetrics metrics,
        RowDependence dependence
    ) => metrics.ComputeIntervals(new MetricIntervals(dependence), metrics.Compute());

    private static Dictionary<string, double> Coverage(
        string[] names,
        Func<(
            OutputMetrics Metrics,
            RowDependence Dependence,
            IReadOnlyDictionary<string, double> Truth
        )> draw
    )
    {
        var covered = names.ToDictionary(name => name, _ => 0.0);
        for (var sample = 0; sample < Samples; sample++)
        {
            var (metrics, dependence, truth) = draw();
            var intervals = Intervals(metrics, dependence);
            foreach (
                var name in names.Where(name =>
                    intervals[name].Low <= truth[name] && truth[name] <= intervals[name].High
                )
            )
                covered[name] += 1.0 / Samples;
        }
        TestContext.Current.TestOutputHelper?.WriteLine(
            string.Join(", ", covered.Select(pair => $"{pair.Key} {pair.Value:0.000}"))
        );
        return covered;
    }

    /// <summary>A logistic model that does not know each row's hidden effect.</summary>
    private BinaryMetrics Classifier(int rows, double intercept, Func<int, double> hidden)
    {
        var metrics = new BinaryMetrics();
        for (var row = 0; row < rows; row++)
        {
            var logit = intercept + (1.3 * Normal());
            metrics.Add(
                [(float)Sigmoid(logit)],
                [_random.NextDouble() < Sigmoid(logit + hidden(row))]
            );
        }
        return metrics;

        static double Sigmoid(double x) => 1 / (1 + Math.Exp(-x));
    }

    private NumberMetrics Regressor(int rows, Func<int, double> errorScale)
    {
        var metrics = new NumberMetrics();
        for (var row = 0; row < rows; row++)
        {
            var signal = 2 * Normal();
            metrics.Add(signal, signal + (errorScale(row) * Normal()));
        }
        return metrics;
    }

    private double Normal() =>
        Math.Sqrt(-2 * Math.Log(1 - _random.NextDouble()))
        * Math.Cos(2 * Math.PI * _random.NextDouble());
}
