using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Privacy;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class RepeatedRowTests : IDisposable
{
    private readonly Import _import = new();
    private readonly Random _random = new(1);

    public void Dispose() => _import.Dispose();

    [Theory]
    [InlineData("combinations")]
    [InlineData("products")]
    [InlineData("long tail")]
    [InlineData("amounts")]
    [InlineData("partly")]
    public async Task Rows_that_are_equal_by_chance_are_split_independently(string shape)
    {
        _import.Options.MaxRowsPerShard = 2_000;

        var dataset = await ImportAsync(Draw(shape, 6_000).Order(StringComparer.Ordinal));

        var rows = Read(dataset);
        AssertIndependent(rows);
        Assert.Equal(
            rows.Count(row => row.Split == DatasetSplits.Train),
            dataset.Statistics[0].Rows
        );
        Assert.NotNull(PrivacyPolicies.FindUncoveredSplit(dataset));
    }

    [Theory]
    [InlineData("combinations", 1)]
    [InlineData("products", 5_000)]
    public async Task Rows_that_are_appended_one_by_one_are_spread_too(string shape, int existing)
    {
        var dataset = await ImportAsync(Draw(shape, existing));
        var before = Read(dataset);
        var lines = Draw(shape, 5);

        for (var append = 0; append < 100; append++)
            dataset = await ImportAsync([lines[append % lines.Length]], dataset);

        var after = Read(dataset);
        Assert.Equal(before, after[..existing]);
        Assert.InRange(SeparatedFraction(after[existing..]), 0.15, 0.55);
    }

    [Theory]
    [InlineData("measurements")]
    [InlineData("texts")]
    public async Task Oversampled_rows_stay_together(string shape)
    {
        var lines = Draw(shape, 1_000);

        var dataset = await ImportAsync([.. lines, .. _random.GetItems(lines[..100], 900)]);

        Assert.Equal(0, SeparatedFraction(Read(dataset)));
        Assert.False(dataset.Splits.SpreadsRepeats);
    }

    [Fact]
    public async Task One_table_can_have_both_copies_and_rows_that_are_equal_by_chance()
    {
        var measured = Draw("measurements", 1_000);

        var rows = Read(
            await ImportAsync([.. measured, .. measured[..200], .. Draw("combinations", 3_000)])
        );

        Assert.Equal(0, SeparatedFraction(rows[..1_200]));
        AssertIndependent(rows[1_200..]);
    }

    [Theory]
    [InlineData("measurements")]
    [InlineData("products")]
    public async Task Rows_keep_their_splits_when_they_arrive_twice_or_with_more_rows(string shape)
    {
        var lines = Draw(shape, 2_000);
        var first = await ImportAsync(lines);
        var rows = Read(first);

        Assert.Equal([.. rows, .. rows], Read(await ImportAsync([.. lines, .. lines])));
        Assert.Equal([.. rows, .. rows], Read(await ImportAsync(lines, first)));
        Assert.Equal(rows, Read(await ImportAsync([.. lines, .. Draw(shape, 500)]))[..2_000]);
    }

    [Fact]
    public async Task An_append_does_not_need_the_existing_shards()
    {
        var dataset = await ImportAsync(Draw("combinations", 100));
        var missing = ArtifactId.FromDigest(new byte[32]);
        dataset = dataset with { Shards = [dataset.Shards[0] with { Artifact = missing }] };

        Assert.Equal(110, (await ImportAsync(Draw("combinations", 10), dataset)).Rows);
    }

    [Fact]
    public async Task One_more_private_row_moves_no_other()
    {
        var lines = Draw("products", 2_000);
        var before = await ImportAsync([.. lines, .. lines], repeats: RepeatHandling.Spread);
        var after = Read(
            await ImportAsync([lines[7], .. lines, .. lines], repeats: RepeatHandling.Spread)
        );

        AssertIndependent(after);
        Assert.All(Read(before), row => Assert.True(after.Remove(row)));
        Assert.Null(PrivacyPolicies.FindUncoveredSplit(before));
    }

    [Fact]
    public async Task A_row_with_a_key_keeps_its_split_when_its_values_change()
    {
        var before = await SplitAsync(day: 0);

        Assert.Equal(before, await SplitAsync(day: 1));
        Assert.Equal(3, before.Distinct().Count());

        async Task<List<byte>> SplitAsync(int day)
        {
            var lines = Enumerable.Range(0, 200).Select(id => $"{id},{day},0,{id % 2}");
            return Read(await ImportAsync(lines, key: "a")).ConvertAll(row => row.Split);
        }
    }

    [Theory]
    [InlineData(SplitPolicy.TransientKey, 4)]
    [InlineData("id", 5)]
    public async Task Copies_with_ids_of_their_own_stay_together(string key, int storedColumns)
    {
        var lines = Draw("measurements", 300);
        var keyed = lines.Concat(lines[..100]).Select((line, id) => $"{id},{line}");

        var result = await _import.RunAsync(
            _import.File("t.csv", $"{key},a,b,c,d\n" + string.Join('\n', keyed))
        );

        Assert.Equal(storedColumns, result.Schema.Count);
        var splits = Read(Import.Commit(result)).ConvertAll(row => row.Split);
        Assert.Equal(splits[..100], splits[300..]);
    }

    [Fact]
    public void A_full_counter_forgets_rare_rows_and_keeps_frequent_ones()
    {
        var counter = new OccurrenceCounter(capacity: 10);

        for (var row = 1UL; row <= 100; row++)
        {
            counter.Add(0);
            counter.Add(row);
        }

        Assert.Equal(100, counter.CountOf(0));
        Assert.Equal(0, counter.Add(1));
        Assert.False(counter.IsExact);
    }

    // Two independent rows are in different splits with the probability 1 − 0.8² − 0.1² − 0.1² = 0.34.
    private static void AssertIndependent(List<(string Values, byte Split)> rows) =>
        Assert.InRange(SeparatedFraction(rows), 0.3, 0.38);

    private static double SeparatedFraction(List<(string Values, byte Split)> rows) =>
        rows.GroupBy(row => row.Values, row => row.Split)
            .SelectMany(splits => splits.Zip(splits.Skip(1)))
            .Average(pair => pair.First == pair.Second ? 0 : 1);

    private string[] Draw(string shape, int rows) =>
        [.. Enumerable.Range(0, rows).Select(_ => DrawRow(shape))];

    private string DrawRow(string shape)
    {
        var id =
            shape == "long tail" ? (int)Math.Pow(5_000, _random.NextDouble()) : _random.Next(1_000);
        var label = _random.NextDouble() < 0.1 + (id % 5 * 0.2) ? 1 : 0;
        return shape switch
        {
            "combinations" => $"{label},{id % 3},{id % 7},0",
            "products" or "long tail" => $"{label},p{id},{Math.Sin(id)},{Math.Cos(id)}",
            "amounts" => $"{label},p{id},{Math.Sin(id)},{label * _random.NextDouble()}",
            "partly" => DrawRow(id % 2 == 0 ? "combinations" : "measurements"),
            "texts" => $"{label},my parcel {_random.Next()} has still not arrived,0,0",
            _ => $"{label},{id % 3},{_random.NextDouble()},{_random.NextDouble()}",
        };
    }

    private async Task<DatasetManifest> ImportAsync(
        IEnumerable<string> lines,
        DatasetManifest? parent = null,
        RepeatHandling repeats = RepeatHandling.Analyze,
        string? key = null
    )
    {
        var request = new DatasetImportRequest
        {
            Name = "d",
            Files = [_import.File("t.csv", "a,b,c,d\n" + string.Join('\n', lines))],
            Splits = new SplitPolicy { Key = key },
            AppendTo = parent,
            Repeats = repeats,
        };
        return Import.Commit(await _import.RunAsync(request), parent);
    }

    private List<(string Values, byte Split)> Read(DatasetManifest dataset) =>
        _import
            .Rows(new(dataset.Schema, dataset.Shards, dataset.Splits, [], ""))
            .ConvertAll(row => (string.Join(',', row[..^1]), (byte)row[^1]!));
}
