using OrleansMl.Client;
using static System.FormattableString;

namespace OrleansMl.Cases.Tests.Datasets;

public sealed class AppendSizeTests
{
    private const int Appends = 25;
    private const int AppendedRows = 40;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task Small_appends_to_a_split_by_time_store_little_and_do_not_outlast_an_erasure() =>
        CheckAsync(rows: 50_000, numbers: 2, isShuffled: false);

    // Its row groups are larger than the batches in which it is usually read.
    [Fact]
    public Task A_wide_table_in_random_order_grows_as_little() =>
        CheckAsync(rows: 9_000, numbers: 70, isShuffled: true);

    private static async Task CheckAsync(int rows, int numbers, bool isShuffled)
    {
        await using var silo = new CasesSilo();
        await silo.InitializeAsync();
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Address] }
        );
        var random = new Random(1);
        int[] times = [.. Enumerable.Range(0, rows)];
        if (isShuffled)
            random.Shuffle(times);
        (await silo.Oml("dataset", "import", "t", await WriteAsync(times), "--time", "at")).Done();
        var imported = silo.ListStoredFiles().Sum(file => file.Length);
        var first = (await client.Datasets.GetVersionAsync("t", cancellationToken: Token)).Shards[
            0
        ];

        for (var i = 0; i < Appends; i++)
        {
            var file = await WriteAsync(Enumerable.Range(rows + (i * AppendedRows), AppendedRows));
            (await silo.Oml("dataset", "append", "t", file)).Done();
        }

        Assert.InRange(silo.ListStoredFiles().Sum(file => file.Length) - imported, 1, 3_000_000);
        (
            await silo.Oml("dataset", "export", "t", silo.Scratch("test.csv"), "--split", "test")
        ).Done();
        var latest = await client.Datasets.GetVersionAsync("t", cancellationToken: Token);
        var tested = File.ReadLines(silo.Scratch("test.csv")).Skip(1).ToList();
        Assert.Equal(latest.Statistics[^1].Rows, tested.Count);
        Assert.StartsWith(Invariant($"{rows + (Appends * AppendedRows) - 1},"), tested[^1]);

        // The imported shard is the base of all later ones.
        (await silo.Oml("erasure", "create", "--column", "user", "user-7@example.com")).Done();
        Assert.DoesNotContain(silo.ListStoredFiles(), file => file.Name == first.Artifact.Hex);

        async Task<string> WriteAsync(IEnumerable<int> values)
        {
            var path = silo.Scratch("rows.csv");
            var others = Enumerable.Range(0, numbers);
            await File.WriteAllLinesAsync(
                path,
                [
                    $"at,user,item,{string.Join(',', others.Select(i => Invariant($"x{i}")))}",
                    .. values.Select(time =>
                        Invariant(
                            $"{time},user-{time % 9_000}@example.com,item-{random.Next(40_000)},{string.Join(',', others.Select(_ => Invariant($"{random.Next(1_000)}.5")))}"
                        )
                    ),
                ],
                Token
            );
            return path;
        }
    }
}
