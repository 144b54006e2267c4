using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class TimeAndGroupSplitTests : IDisposable
{
    private static readonly SplitPolicy ByTime = new() { Time = "day" };

    private readonly Import _import = new();

    public void Dispose() => _import.Dispose();

    [Fact]
    public async Task Every_appended_version_tests_on_its_latest_rows_and_has_correct_statistics()
    {
        _import.Options.MaxRowsPerShard = 100;
        var random = new Random(1);
        Version? version = null;
        List<Row> expected = [];

        for (var month = 0; month < 4; month++)
        {
            var added = Enumerable
                .Range(0, 300)
                .Select(i => new Row((month * 30) + random.Next(30), "a", (month * 300) + i))
                .ToList();
            var before = version;
            version = await ImportAsync(ByTime, added, before);
            expected.AddRange(added);

            Assert.Equal(expected, version.Rows.Select(row => row with { Split = 0 }));
            Assert.True(version.In(0).Max(row => row.Day) < version.In(1).Min(row => row.Day));
            Assert.True(version.In(1).Max(row => row.Day) < version.In(2).Min(row => row.Day));
            Assert.InRange(version.In(2).Count / (double)expected.Count, 0.07, 0.13);
            Assert.All(version.Rows.Take(before?.Rows.Count ?? 0), row =>
                Assert.Equal(0, row.Split)
            );
            foreach (var (split, statistics) in version.Manifest.Statistics.Index())
            {
                Assert.Equal(version.In(split).Count, statistics.Rows);
                Assert.Equal(
                    version.In(split).Average(row => row.X),
                    statistics.Columns[2].Mean!.Value,
                    1e-6
                );
            }
        }
    }

    [Fact]
    public async Task Older_and_undated_rows_become_training_rows_and_are_reported()
    {
        var first = await ImportAsync(ByTime, Days(100, 100));

        var second = await ImportAsync(ByTime, [.. Days(0, 50), new Row(null, "a", 0)], first);

        Assert.Equal(first.In(2), second.In(2));
        Assert.All(second.Rows.Skip(100), row => Assert.Equal(0, row.Split));
        Assert.Contains(second.Notes, note =>
            note.Contains("(50) are older than the latest existing row (199)")
        );
        Assert.Contains(second.Notes, note =>
            note.EndsWith("have no 'day': 1", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_small_append_does_not_shrink_the_test_split()
    {
        var first = await ImportAsync(ByTime, Days(0, 200));

        var second = await ImportAsync(ByTime, Days(200, 3), first);

        Assert.Equal(Enumerable.Range(183, 20), second.In(2).Select(row => (int)row.Day!));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(200)]
    public async Task A_group_keeps_its_split_across_appends(int groups)
    {
        var policy = new SplitPolicy { Group = "shop" };
        var first = await ImportAsync(policy, Shops(groups, _ => 0));

        var second = await ImportAsync(policy, Shops(groups * 2, _ => 0), first);

        Assert.Equal(3, first.Manifest.Statistics.Count);
        Assert.Equal(first.Rows, second.Rows.Take(first.Rows.Count));
        Assert.All(second.Rows.GroupBy(row => row.Shop), shop =>
            Assert.Single(shop.DistinctBy(row => row.Split))
        );
        Assert.Equal(second.In(2).Count, second.Manifest.Statistics[2].Rows);
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(0, true)]
    public async Task With_both_columns_the_newest_groups_are_held_out(int daysApart, bool overlaps)
    {
        var version = await ImportAsync(
            ByTime with
            {
                Group = "shop",
            },
            Shops(50, shop => shop * daysApart)
        );

        Assert.All(version.Rows.GroupBy(row => row.Shop), shop =>
            Assert.Single(shop.DistinctBy(row => row.Split))
        );
        Assert.Equal(25, version.In(2).Count);
        Assert.Equal(
            overlaps,
            version.In(0).Max(row => row.Day) > version.In(2).Min(row => row.Day)
        );
        Assert.Equal(overlaps, version.Notes.Any(note => note.Contains("overlap in time")));
    }

    [Fact]
    public async Task Unusable_columns_and_changed_policies_are_rejected()
    {
        var first = await ImportAsync(ByTime, Days(0, 20));

        Assert.Contains("did you mean 'day'", await RejectAsync(new() { Time = "dya" }));
        Assert.Contains("expected dates or numbers", await RejectAsync(new() { Time = "shop" }));
        Assert.Contains("stratified", await RejectAsync(ByTime with { StratifyBy = "shop" }));
        Assert.Contains("cannot change", await RejectAsync(new() { Group = "shop" }, first));

        Task<string> RejectAsync(SplitPolicy policy, Version? parent = null) =>
            _import.RefusalAsync(Request(policy, Days(20, 5), parent));
    }

    private static IEnumerable<Row> Days(int first, int count) =>
        Enumerable.Range(first, count).Select(day => new Row(day, "a", day));

    private static IEnumerable<Row> Shops(int count, Func<int, int> firstDay) =>
        Enumerable
            .Range(0, count * 5)
            .Select(i => new Row(firstDay(i % count) + (i / count), $"s{i % count}", i));

    private DatasetImportRequest Request(
        SplitPolicy policy,
        IEnumerable<Row> rows,
        Version? parent
    ) =>
        new()
        {
            Name = "d",
            Files =
            [
                _import.File(
                    "t.csv",
                    "day,shop,x\n"
                        + string.Concat(rows.Select(row => $"{row.Day},{row.Shop},{row.X}\n"))
                ),
            ],
            Splits = policy,
            AppendTo = parent?.Manifest,
        };

    private async Task<Version> ImportAsync(
        SplitPolicy policy,
        IEnumerable<Row> rows,
        Version? parent = null
    )
    {
        var result = await _import.RunAsync(Request(policy, rows, parent));
        var manifest = Import.Commit(result, parent?.Manifest);
        var stored = _import
            .Rows(result with { Shards = manifest.Shards })
            .Select(row => new Row((long?)row[0], (string)row[1]!, (long)row[2]!, (byte)row[3]!));
        return new Version(manifest, [.. stored], result.Reading);
    }

    private sealed record Row(long? Day, string Shop, long X, byte Split = 0);

    private sealed record Version(
        DatasetManifest Manifest,
        List<Row> Rows,
        IReadOnlyList<string> Notes
    )
    {
        public List<Row> In(int split) => Rows.FindAll(row => row.Split == split);
    }
}
