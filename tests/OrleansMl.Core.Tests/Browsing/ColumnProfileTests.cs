using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Browsing;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Validation;
using OrleansMl.Services.Datasets.Browsing;

namespace OrleansMl.Core.Tests.Browsing;

public sealed class ColumnProfileTests
{
    [Theory]
    [InlineData(0, 0.1)]
    [InlineData(-50, 1)]
    [InlineData(1e15, 1)]
    [InlineData(0, 1e-300)]
    [InlineData(-1.7e308, 1.7e306)]
    [InlineData(1, 2.3e-16)]
    public void A_histogram_counts_every_value_once_whatever_its_scale(double first, double step)
    {
        var profile = ColumnProfiler.Profile([
            Numbers(Enumerable.Range(0, 100).Select(i => first + (i * step)).Append(double.NaN)),
        ]);

        Assert.Equal(100, profile.Bins.Sum(bin => bin.Counts[0]));
        Assert.InRange(profile.Bins.Count, 1, 44);
        Assert.Equal(1, profile.Groups[0].Missing);
    }

    [Fact]
    public void A_value_on_an_edge_is_in_the_bin_that_starts_there_and_an_outlier_is_in_the_tail()
    {
        var profile = ColumnProfiler.Profile([
            Numbers(Enumerable.Range(0, 3_000).Select(i => i % 30 / 10.0).Append(1e6)),
        ]);

        Assert.All(profile.Bins.SkipLast(1), bin => Assert.Equal(100, bin.Counts[0]));
        Assert.Equal("0.3 to under 0.4", profile.Bins[3].Label);
        Assert.Equal(
            ("3 or more", 1, true),
            (profile.Bins[^1].Label, profile.Bins[^1].Counts[0], profile.Bins[^1].IsTail)
        );
    }

    [Fact]
    public void Quartiles_are_interpolated_linearly() =>
        Assert.Equal(
            [1, 2.25, 3.5, 4.75, 10],
            ColumnProfiler.Profile([Numbers([10, 1, 2, 3, 4, 5])]).Groups[0].Quartiles
        );

    [Fact]
    public void Distances_are_measured_over_the_deciles_of_the_reference()
    {
        // Each of the lower five deciles grows from 10% to 15%, and each of the upper five shrinks to 5%.
        var reference = Enumerable.Range(0, 2_000).Select(i => (double)i).ToList();

        var drift = Compare(
            reference,
            [.. reference, .. reference.Take(1_000), .. reference.Take(1_000)]
        );

        Assert.Equal(0.05, drift.Distance!.LInfinity, 9);
        Assert.Equal(0.25 * Math.Log(3), drift.Distance.Psi, 9);
        Assert.True(drift.Exceeds(new DistanceLimits()));
    }

    [Fact]
    public void A_large_distance_of_a_few_rows_is_not_drift()
    {
        var drift = Compare(
            Enumerable.Range(0, 1_000).Select(i => (double)i),
            [5, 250, 260, 700, 990]
        );

        Assert.True(drift.Distance!.Psi > 1);
        Assert.False(drift.Exceeds(new DistanceLimits()));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(-5)]
    public void A_column_that_was_nearly_constant_drifts_in_either_direction(double now)
    {
        var reference = Enumerable.Range(0, 1_000).Select(i => i < 990 ? 0.0 : i);

        Assert.True(Compare(reference, Enumerable.Repeat(now, 200)).Exceeds(new DistanceLimits()));
    }

    [Fact]
    public void A_column_that_lost_all_values_is_reported_without_a_distance()
    {
        var drift = Compare(
            Enumerable.Range(0, 100).Select(i => (double)i),
            Enumerable.Repeat(double.NaN, 50)
        );

        Assert.Equal(new ColumnDrift(null, IsSignificant: false, HasMissingChanged: true), drift);
    }

    [Theory]
    [InlineData(1_000_000, 300_000)]
    [InlineData(50_000, 50_000)]
    public void A_sample_has_the_requested_size_and_covers_all_shards_evenly(long limit, long rows)
    {
        var shard = new DatasetShard
        {
            Artifact = ArtifactId.Of([]),
            Rows = 60_000,
            Bytes = 1,
            SinceVersion = 1,
        };

        var sample = ShardScan.Sample(Enumerable.Repeat(shard, 5).GetRanges(), limit);

        Assert.Equal(
            Enumerable.Repeat(rows / 5, 5),
            sample.Select(part => part.Runs.Sum(run => run.Take))
        );
        Assert.All(sample.SelectMany(part => part.Runs), run =>
            Assert.InRange(run.Skip + run.Take, 1, shard.Rows)
        );
    }

    private static ColumnDrift Compare(IEnumerable<double> before, IEnumerable<double> after)
    {
        ColumnValues[] groups = [Numbers(before), Numbers(after)];
        return ColumnDrift.Of(ColumnProfiler.Profile(groups), groups[0], groups[1], columns: 1);
    }

    private static ColumnValues Numbers(IEnumerable<double> numbers)
    {
        var batch = new ColumnBatch { Numbers = [.. numbers] };
        var values = new ColumnValues(new DatasetColumn { Name = "x", Kind = ColumnKind.Number });
        for (var row = 0; row < batch.Numbers.Length; row++)
            values.Add(batch, row);
        return values;
    }
}
