using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Core.Tests.Monitoring;

public sealed class TiedValuesTests
{
    [Theory]
    [InlineData(10.1, 0.65, 5_000)]
    [InlineData(10.1, 0.15, 10.2)]
    [InlineData(0, 0.7, -999)]
    [InlineData(-0.3, 0.3, -0.4)]
    [InlineData(5.1, 0.6, 5)]
    public void Rows_that_leave_a_tied_value_are_drift_and_rows_that_stay_are_not(
        double tied,
        double fraction,
        double moved
    )
    {
        var random = new Random(1);
        var profile = Profile(Draw(tied));

        Assert.InRange(Psi(Draw(tied)), 0, 0.05);
        Assert.InRange(Psi(Draw(moved)), 1, double.MaxValue);

        double[] Draw(double value) =>
            [
                .. Enumerable
                    .Range(0, 2_000)
                    .Select(_ =>
                        random.NextDouble() < fraction ? value : 0.5 + (9.5 * random.NextDouble())
                    ),
            ];

        double Psi(double[] live)
        {
            var counter = new FeatureCounter(profile);
            foreach (var value in live)
                counter.Add((float)value);
            return WatchMeasures.Of(profile, counter.ToCounts())[WatchMeasure.Psi];
        }
    }

    [Fact]
    public void A_reference_with_frequent_prices_does_not_drift_from_itself()
    {
        var random = new Random(1);
        double[] prices =
        [
            .. Enumerable
                .Range(0, 3_000)
                .Select(_ =>
                    random.NextDouble() < 0.7
                        ? (5 * random.Next(1, 6)) - 0.01
                        : 40 * random.NextDouble()
                ),
        ];
        var profile = Profile(prices);

        var counter = new FeatureCounter(profile);
        foreach (var price in prices)
            counter.Add((float)price);

        Assert.InRange(WatchMeasures.Of(profile, counter.ToCounts())[WatchMeasure.Psi], 0, 0.005);
    }

    private static FeatureProfile Profile(double[] ages)
    {
        DatasetColumn[] schema = [WatchWorld.People.Schema[0]];
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        statistics.Add(
            new DatasetBatch(
                ages.Length,
                new byte[ages.Length],
                [new ColumnBatch { Numbers = ages }]
            )
        );
        var reference = WatchWorld.People with
        {
            Schema = schema,
            Statistics = statistics.ToStatistics(),
        };
        return ProfileBuilder.Build(WatchWorld.Version, reference, new WatchPolicy()).Features[0];
    }
}
