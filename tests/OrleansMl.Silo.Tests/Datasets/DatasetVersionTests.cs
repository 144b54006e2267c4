using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Datasets;

/// <summary>A dataset version lists its shards and its value counts.</summary>
[Collection(nameof(ParcelsSilo))]
public sealed class DatasetVersionTests(ParcelsSilo silo)
{
    private const int FirstRows = 200;
    private const int AllRows = 300;

    private static readonly string[] Splits = ["train", "train", "train", "validation", "test"];
    private static readonly string[] Columns = ["carrier", "floor", "fragile"];

    // A text, an integer and a boolean column. The carrier "new" occurs only in the appended rows.
    private static readonly (string Split, string[] Values)[] Rows =
    [
        .. Enumerable
            .Range(0, AllRows)
            .Select(i =>
                (
                    Splits[i % Splits.Length],
                    new[]
                    {
                        i >= FirstRows && i % 3 == 0 ? "new" : $"carrier-{i * i % 7}",
                        $"{i % 9}",
                        i % 4 == 0 ? "true" : "false",
                    }
                )
            ),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_HTTP_API_returns_the_shards_and_values_of_a_version_also_after_an_append()
    {
        await ImportAsync("over-http");
        Check(await GetAsync("over-http/versions/1"), FirstRows);

        await AppendAsync("over-http");
        Check(await GetAsync("over-http/versions/1"), FirstRows);
        Check(await GetAsync("over-http/versions/2"), AllRows);
        Check(await GetAsync("over-http/versions/latest"), AllRows);
        Check((await GetAsync("over-http"))["latest"]!, AllRows);

        async Task<JsonNode> GetAsync(string path) =>
            (await silo.Http.GetFromJsonAsync<JsonNode>($"datasets/{path}", Token))!;
    }

    [Fact]
    public async Task The_client_and_the_grain_return_the_shards_and_values_of_a_version_also_after_an_append()
    {
        const string Name = "in-dotnet";
        var client = silo.Client.Datasets;
        var grain = silo.Grains.GetGrain<IDatasetGrain>(Name);

        Check(await ImportAsync(Name), FirstRows);
        Check(await AppendAsync(Name), AllRows);

        foreach (var (version, rows) in new[] { (1, FirstRows), (2, AllRows) })
        {
            Check(await client.GetVersionAsync(Name, version, Token), rows);
            Check(await grain.GetVersionAsync(version, Token), rows);
            Check(await grain.GetPublicVersionAsync(version, Token), rows);
        }
        Check((await client.GetAsync(Name, Token)).Latest, AllRows);
        Check((await grain.GetAsync(Token))!.Latest, AllRows);
    }

    private static void Check(DatasetManifest? version, int rows) =>
        Check(JsonSerializer.SerializeToNode(version, ContractsJson.Options)!, rows);

    /// <summary>Checks a version that holds the first <paramref name="rows"/> rows, however they are divided into shards.</summary>
    private static void Check(JsonNode version, int rows)
    {
        var shards = version["shards"]!.AsArray();
        Assert.Equal(rows, shards.Sum(shard => (long)shard!["rows"]!));
        Assert.Equal((long)version["bytes"]!, shards.Sum(shard => (long)shard!["bytes"]!));
        Assert.Distinct(shards.Select(shard => (string)shard!["artifact"]!));
        Assert.Equal(rows == FirstRows ? 1 : 2, shards.Max(shard => (int)shard!["sinceVersion"]!));

        foreach (var split in Rows.Take(rows).GroupBy(row => row.Split))
        foreach (var (index, name) in Columns.Index())
        {
            var expected = split
                .CountBy(row => row.Values[index])
                .OrderByDescending(value => value.Value)
                .ThenBy(value => value.Key, StringComparer.Ordinal)
                .Select(value => (value.Key, value.Value));
            var statistics = Find(version["statistics"]!, "split", split.Key);
            var column = Find(statistics["columns"]!, "column", name);

            Assert.Equal(
                expected,
                column["values"]!.AsArray().Select(v => ((string)v!["value"]!, (int)v["count"]!))
            );
            Assert.False((bool)column["valuesTruncated"]!);
        }

        static JsonNode Find(JsonNode list, string key, string value) =>
            list.AsArray().Single(entry => (string?)entry![key] == value)!;
    }

    private static IEnumerable<string> Csv(Range range) =>
        Rows[range]
            .Select(row => $"{row.Split},{string.Join(',', row.Values)}")
            .Prepend($"split,{string.Join(',', Columns)}");

    private Task<DatasetManifest> ImportAsync(string dataset) =>
        silo.ImportAsync(
            dataset,
            Csv(..FirstRows),
            new()
            {
                Splits = new() { Kind = SplitKind.Given, Column = "split" },
            }
        );

    private Task<DatasetManifest> AppendAsync(string dataset) =>
        silo.ImportAsync(dataset, Csv(FirstRows..), new() { Append = true });
}
