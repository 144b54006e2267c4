using OrleansMl.Contracts.Operations;

namespace OrleansMl.Core.Tests.Operations;

public sealed class DurationBucketsTests
{
    [Fact]
    public void A_bucket_bound_is_within_five_percent_of_any_duration()
    {
        var bounds = DurationBuckets.Between(-6, 3);

        Assert.Equal((1e-6, 1e3), (bounds[0], bounds[^1]));
        Assert.All(bounds.Zip(bounds.Skip(1)), pair =>
            Assert.InRange(pair.Second / pair.First, 1.04, 1.051)
        );
    }

    [Fact]
    public void Bounds_are_short_because_they_appear_in_many_lines()
    {
        Assert.Equal(
            ["0.001", "0.00158", "0.00251", "0.00398", "0.00631", "0.01"],
            DurationBuckets
                .Between(-3, -2, 5)
                .Select(bound => bound.ToString(System.Globalization.CultureInfo.InvariantCulture))
        );
    }
}
