using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;

namespace OrleansMl.Core.Tests.Monitoring;

public sealed class VersionCounterTests
{
    [Fact]
    public void A_profile_bins_numbers_evenly_and_knows_the_references_categories()
    {
        var profile = WatchWorld.Profile(new WatchPolicy { Bins = 4 });

        var age = profile.Features[0];
        Assert.Equal(3, age.Edges.Count);
        Assert.Equal(1_000, age.Expected.Sum());
        Assert.All(age.Expected, n => Assert.InRange(n, 200, 300));
        // Ends of bins are values of the data, so that the counts at or below them are exact.
        Assert.Equal(10 * ((long)age.Edges[0] + 1), age.Expected[0]);
        var city = profile.Features[1];
        Assert.Equal(["Oslo", "Bergen", "(other)", "(unseen)"], city.Categories);
        Assert.Equal([600, 400, 0, 0], city.Expected);
        Assert.True(profile.Features[2].IsOutput);
        Assert.Equal(["false", "true", "(other)", "(unseen)"], profile.Features[2].Categories);
        Assert.Empty(profile.Problems);
    }

    [Fact]
    public void Free_text_is_reported_as_unchecked_and_has_no_distances()
    {
        var split = WatchWorld.People.Statistics[0];
        var text = split.Columns[1] with { Values = [], ValuesTruncated = true };
        var reference = WatchWorld.People with
        {
            Statistics = [split with { Columns = [split.Columns[0], text, split.Columns[2]] }],
        };

        var profile = ProfileBuilder.Build(WatchWorld.Version, reference, new WatchPolicy());

        Assert.Contains("'city' is not checked for drift", Assert.Single(profile.Problems));
        var counts = new FeatureCounts { Count = 10, Bins = [10, 0] };
        Assert.DoesNotContain(
            WatchMeasure.Psi,
            WatchMeasures.Of(profile.Features[1], counts, 10).Keys
        );
    }

    [Fact]
    public void Calls_like_the_training_data_have_small_distances_and_others_large_ones()
    {
        var profile = WatchWorld.Profile();
        var alike = new VersionCounter(profile, 4);
        var older = new VersionCounter(profile, 4);
        for (var i = 0; i < 1_000; i++)
        {
            var city = i % 10 < 6 ? "Oslo" : "Bergen";
            alike.Add(WatchWorld.Call(i % 100, city, i % 10 == 0), null);
            older.Add(WatchWorld.Call(50 + (i % 50), i % 2 == 0 ? city : null), null);
        }

        var same = WatchMeasures.Of(profile.Features[0], Counts(alike).Features[0]);
        var moved = WatchMeasures.Of(profile.Features[0], Counts(older).Features[0]);
        var missing = WatchMeasures.Of(profile.Features[1], Counts(older).Features[1]);

        Assert.Equal(0, same[WatchMeasure.Psi], 1e-9);
        Assert.Equal(0, same[WatchMeasure.JensenShannon], 1e-6);
        Assert.True(moved[WatchMeasure.Psi] > 1, $"{moved[WatchMeasure.Psi]}");
        Assert.Equal(0.5, missing[WatchMeasure.MissingDifference], 1e-9);
    }

    [Fact]
    public void Merged_counts_of_two_silos_equal_those_of_one_silo_with_all_calls()
    {
        var profile = WatchWorld.Profile();
        var all = new VersionCounter(profile, 4);
        var parts = new[] { new VersionCounter(profile, 4), new VersionCounter(profile, 4) };
        for (var i = 0; i < 500; i++)
        {
            var call = WatchWorld.Call(i % 7 == 0 ? float.NaN : i, i % 3 == 0 ? "Rome" : "Oslo");
            all.Add(call, null);
            parts[i % 2].Add(call, null);
        }

        var sum = WatchCounts.Sum(parts.Select(Counts))!;

        Assert.Equivalent(Counts(all), sum, strict: true);
        Assert.Equal(500, sum.Rows);
        Assert.Equal(72, sum.Features[0].Missing);
        Assert.Equal(167, sum.Features[1].Bins[^1]);
    }

    [Fact]
    public void A_call_counts_in_the_window_of_its_response_until_that_window_is_durable()
    {
        var profile = WatchWorld.Profile(new WatchPolicy { WindowSeconds = 60 });
        var counter = new VersionCounter(profile, 4);
        var first = profile.WindowOf(WatchWorld.Now);
        counter.Add(WatchWorld.Call(1), null);
        counter.Add(WatchWorld.Call(1, at: WatchWorld.Now.AddMinutes(1)), null);

        Assert.Equal([first, first + 1], Windows(counter));
        counter.DropThrough(first);
        Assert.Equal([first + 1], Windows(counter));
        // Too late for its own window: it counts in the next, and no call is lost.
        counter.Add(WatchWorld.Call(1), null);
        Assert.Equal([first + 1], Windows(counter));
        Assert.Equal(2, Counts(counter).Rows);
        counter.DropThrough(first + 1);
        Assert.Null(counter.Report("s"));
    }

    [Fact]
    public void A_silo_that_cannot_report_keeps_a_bounded_number_of_windows()
    {
        var profile = WatchWorld.Profile(new WatchPolicy { WindowSeconds = 60 });
        var counter = new VersionCounter(profile, 3);
        for (var minute = 0; minute < 10; minute++)
            counter.Add(WatchWorld.Call(1, at: WatchWorld.Now.AddMinutes(minute)), null);

        var first = profile.WindowOf(WatchWorld.Now);
        Assert.Equal([first + 7, first + 8, first + 9], Windows(counter));
    }

    [Fact]
    public void Outliers_are_extreme_numbers_unseen_categories_and_unexpected_missing_values()
    {
        var profile = WatchWorld.Profile();
        var counter = new VersionCounter(profile, 4);
        var policy = new OutlierPolicy { Threshold = 5 };

        var found = counter.Add(
            WatchWorld.Call(
                [50, 500, float.NaN, 20, 60],
                ["Oslo", "Oslo", "Oslo", "Rome", "Bergen"],
                new bool[5],
                "r1"
            ),
            policy
        );

        Assert.Equal(3, found);
        var report = counter.Report("s")!;
        Assert.Equal(3, report.Windows[0].Outliers);
        Assert.Equal([1, 2, 3], report.Outliers.Select(o => o.Row));
        Assert.Equal(["age", "age", "city"], report.Outliers.Select(o => o.Feature));
        Assert.Equal(["500", null, "Rome"], report.Outliers.Select(o => o.Value));
        Assert.NotNull(report.Outliers[0].Score);
        Assert.Null(report.Outliers[2].Score);
        Assert.All(report.Outliers, o => Assert.Equal("r1", o.CallId));
    }

    [Fact]
    public void An_imported_model_is_compared_with_the_columns_that_its_policy_names()
    {
        var imported = WatchWorld.Version with { Lineage = new ModelLineage { Source = "a file" } };
        var unknown = ProfileBuilder.Build(imported, null, new WatchPolicy());
        Assert.Contains("watch.reference", Assert.Single(unknown.Problems));
        Assert.All(unknown.Features, f => Assert.Empty(f.Expected));

        imported = imported with
        {
            Signature = imported.Signature with
            {
                Inputs = [imported.Signature.Inputs[0] with { Name = "x" }],
            },
        };
        var named = ProfileBuilder.Build(
            imported,
            WatchWorld.People,
            new WatchPolicy { Columns = new Dictionary<string, string> { ["x"] = "age" } }
        );
        Assert.NotEmpty(named.Features[0].Expected);
        Assert.Empty(named.Problems);
    }

    [Fact]
    public void Pixels_are_counted_on_the_scale_of_the_datasets_statistics()
    {
        var version = WatchWorld.Version with
        {
            Signature = new ModelSignature
            {
                Inputs =
                [
                    new TensorSignature
                    {
                        Name = "image",
                        Datatype = "UINT8",
                        Shape = [-1, 2, 2, 1],
                    },
                ],
                Outputs = [],
            },
        };
        var people = WatchWorld.People with
        {
            Schema =
            [
                new DatasetColumn
                {
                    Name = "image",
                    Kind = ColumnKind.Image,
                    Shape = [2, 2, 1],
                },
            ],
            Statistics =
            [
                new SplitStatistics
                {
                    Split = "train",
                    Rows = 10,
                    Columns =
                    [
                        new ColumnStatistics
                        {
                            Column = "image",
                            Count = 10,
                            Quantiles =
                            [
                                new QuantilePoint { Value = 0, Rank = 20 },
                                new QuantilePoint { Value = 1, Rank = 40 },
                            ],
                        },
                    ],
                },
            ],
        };
        var profile = ProfileBuilder.Build(version, people, new WatchPolicy());
        var counter = new VersionCounter(profile, 2);
        counter.Add(
            WatchWorld.Call(1) with
            {
                Inputs = [WatchWorld.Data("image", "UINT8", [0, 0, 0, 255], 1, 2, 2, 1)],
                Outputs = [],
            },
            null
        );

        var counts = Counts(counter).Features[0];
        Assert.Equal([3, 1], counts.Bins);
        Assert.Equal(1, counts.Maximum);
        Assert.Equal(
            0.25,
            WatchMeasures.Of(profile.Features[0], counts)[WatchMeasure.LInfinity],
            1e-12
        );
    }

    [Fact]
    public void A_large_image_is_sampled_evenly_over_its_color_channels()
    {
        var image = new FeatureProfile
        {
            Name = "image",
            IsOutput = false,
            Datatype = "UINT8",
            IsCategory = false,
        };
        var counter = new VersionCounter(WatchWorld.Profile() with { Features = [image] }, 2);
        byte[] red =
        [
            .. Enumerable.Range(0, 64 * 64 * 3).Select(i => (byte)(i % 3 == 0 ? 255 : 0)),
        ];

        counter.Add(
            WatchWorld.Call(1) with
            {
                Inputs = [WatchWorld.Data("image", "UINT8", red, 1, 64, 64, 3)],
                Outputs = [],
            },
            null
        );

        var counts = Counts(counter).Features[0];
        Assert.InRange(counts.Sum / counts.Count, 84, 86);
    }

    private static WindowCounts Counts(VersionCounter counter) =>
        Assert.Single(counter.Report("s")!.Windows);

    private static IEnumerable<long> Windows(VersionCounter counter) =>
        counter.Report("s")!.Windows.Select(w => w.Window);
}
