using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Bundles;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Tests.Monitoring;

public sealed class PortableStatisticsTests
{
    [Fact]
    public void A_summary_keeps_a_distribution_and_its_frequent_values_but_no_value_of_one_row()
    {
        var random = new Random(1);
        double[] single =
        [
            .. Enumerable.Range(0, 799).Select(_ => 100 * random.NextDouble()),
            987_654.321,
        ];
        var exact = new ColumnStatistics
        {
            Column = "total",
            Count = 1_000,
            Maximum = single[^1],
            Quantiles = QuantilePoints.Of([(19.999, 200), .. single.Select(value => (value, 1L))]),
        };

        var summary = PortableStatistics.Of(exact, []);

        Assert.InRange(summary.Maximum!.Value, 95, 100);
        Assert.Empty(summary.Quantiles.Select(point => point.Value).Intersect(single));
        Assert.Contains(summary.Quantiles, point => point.Value == 19.999);
        Assert.All([0.1, 0.5, 0.9], level =>
            Assert.Equal(
                QuantilePoints.ValueAt(exact.Quantiles, level),
                QuantilePoints.ValueAt(summary.Quantiles, level),
                tolerance: 2
            )
        );
    }

    [Fact]
    public void A_rare_category_stays_only_if_the_model_lists_it()
    {
        var exact = new ColumnStatistics
        {
            Column = "city",
            Count = 53,
            Values =
            [
                new() { Value = "Oslo", Count = 50 },
                new() { Value = "Rome", Count = 2 },
                new() { Value = "Lima", Count = 1 },
            ],
        };

        var summary = PortableStatistics.Of(exact, ["Rome"]);

        Assert.Equal(["Oslo", "Rome"], summary.Values.Select(value => value.Value));
        Assert.True(summary.ValuesTruncated);
    }
}
