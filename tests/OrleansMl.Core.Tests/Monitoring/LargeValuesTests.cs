using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Tests.Monitoring;

/// <summary>The values 10¹⁰ − 1 and 10¹⁰ + 1 have a standard deviation of 1, which their squares cannot hold.</summary>
public sealed class LargeValuesTests
{
    private static readonly double[] Values =
    [
        .. Enumerable.Range(0, 100).Select(i => 1e10 + (i < 50 ? -1 : 1)),
    ];

    [Fact]
    public void A_monitored_input_keeps_its_standard_deviation_when_windows_are_merged()
    {
        var profile = WatchWorld.Profile();
        var merged = Values.Chunk(30).Select(Count).Aggregate(WatchCounts.Add);

        var report = WatchMeasures.Report(
            profile,
            merged,
            WatchWorld.Now,
            WatchWorld.Now,
            outliers: false,
            histograms: false
        );

        Assert.Equal(1, report.Features[0].StandardDeviation!.Value, 1e-4);

        WindowCounts Count(double[] values)
        {
            var counters = profile.Features.Select(feature => new FeatureCounter(feature)).ToList();
            Array.ForEach(values, counters[0].Add);
            return new WindowCounts
            {
                Window = 0,
                Calls = 1,
                Rows = values.Length,
                Features = counters.ConvertAll(counter => counter.ToCounts()),
            };
        }
    }

    [Fact]
    public void The_interval_of_the_mean_absolute_error_keeps_its_width()
    {
        var evaluator = new RegressionEvaluator();
        var sums = new MetricSums();
        foreach (var value in Values)
            evaluator.Add(sums, evaluator.Score([0.0], [value]));

        Assert.All(QualityMeasures.ToMeasures(QualityMeasures.Of(evaluator, sums)), metric =>
            Assert.Equal(0.196, metric.High!.Value - metric.Value, 1e-3)
        );
    }

    [Fact]
    public void The_noise_of_a_gain_is_kept()
    {
        var gains = new PairedLossDifferences();
        foreach (var value in Values)
            gains.Add(value, key: null);

        Assert.Equal(0.1994, gains.Test().Noise!.Value, 1e-3);
    }
}
