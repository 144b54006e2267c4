using System.Globalization;
using OrleansMl.Client;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Cases.Tests.Datasets;

public sealed class BlockedVersionsTests(CasesSilo silo) : IDisposable
{
    private readonly OrleansMlClient _client = new(
        new OrleansMlClientOptions { Endpoints = [silo.Address] }
    );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Unblocking_adds_the_rows_once_and_as_new_ones()
    {
        await DoAsync("import", "c10", Case("a.csv"));
        await DoAsync("append", "c10", Case("b.csv"));
        await DoAsync("block", "c10@2", "--reason", "doubt");
        await DoAsync("append", "c10", Case("c.csv"));

        var first = await DoAsync("unblock", "c10@2", "--reason", "fine");
        var again = await DoAsync("unblock", "c10@2", "--reason", "fine");

        Assert.Contains("Its 2 rows were added. The newest version is c10@4, with 6 rows.", first);
        Assert.Contains("already in the dataset. The newest version is c10@4", again);
        Assert.Equal([1, 2, 3, 4, 5, 6], await ValuesAsync("c10"));
        Assert.Equal(
            [1, 4, 3],
            (await LatestAsync("c10")).Shards.Select(shard => shard.SinceVersion)
        );

        static string Case(string name) =>
            CasesSilo.File($"projects/10-blessed-rows-are-lost/{name}");
    }

    [Fact]
    public async Task The_newest_version_always_holds_exactly_the_unblocked_imports()
    {
        var random = new Random(10);
        Dictionary<int, bool> isBlocked = new() { [1] = false };
        await DoAsync("import", "any-order", Write("any-order-1.csv", "x\n1\n"));

        for (var step = 0; step < 40; step++)
        {
            if (random.Next(4) == 0 && isBlocked.ContainsValue(false))
            {
                var next = (await _client.Datasets.GetAsync("any-order", Token)).Versions[^1] + 1;
                await DoAsync(
                    "append",
                    "any-order",
                    Write($"any-order-{next}.csv", $"x\n{next}\n")
                );
                isBlocked[next] = false;
            }
            else if (isBlocked.Keys.ElementAt(random.Next(isBlocked.Count)) is > 1 and var version)
            {
                isBlocked[version] = random.Next(2) == 0;
                await DoAsync(
                    isBlocked[version] ? "block" : "unblock",
                    $"any-order@{version}",
                    "--reason",
                    "test"
                );
            }

            Assert.Equal(
                isBlocked.Where(pair => !pair.Value).Select(pair => (double)pair.Key),
                await ValuesAsync("any-order")
            );
        }
    }

    [Fact]
    public async Task Rows_that_were_replaced_or_imported_again_are_not_added()
    {
        var more = Write("again-2.csv", "x\n2.5\n");
        await DoAsync("import", "again", Write("again-1.csv", "x\n1\n"));
        await DoAsync("append", "again", more);
        await DoAsync("block", "again@2", "--reason", "doubt");
        await DoAsync("append", "again", more);

        Assert.Contains(
            "again@3 imported them again",
            await DoAsync("unblock", "again@2", "--reason", "fine")
        );
        Assert.Equal([1, 2.5], await ValuesAsync("again"));

        await DoAsync("import", "again", Write("again-4.csv", "x\n9\n"));
        Assert.Contains(
            "again@4, replaced all rows",
            await DoAsync("unblock", "again@2", "--reason", "fine")
        );
        Assert.Equal([9], await ValuesAsync("again"));
    }

    [Fact]
    public async Task Unblocked_rows_are_split_by_their_time()
    {
        await DoAsync("import", "timed", Days(0), "--time", "x");
        await DoAsync("append", "timed", Days(30));
        await DoAsync("block", "timed@2", "--reason", "doubt");
        await DoAsync("append", "timed", Days(60));
        await DoAsync("unblock", "timed@2", "--reason", "fine");

        var rows = (
            await _client.Datasets.PreviewAsync("timed", limit: 100, cancellationToken: Token)
        ).Rows;
        Assert.Equal(Enumerable.Range(0, 90), rows.Select(row => row.Values["x"].GetInt32()));
        Assert.Equal(["train", "validation", "test"], rows.Select(row => row.Split).Distinct());
        Assert.All(rows.Take(60), row => Assert.Equal("train", row.Split));
        Assert.Equal(
            rows.CountBy(row => row.Split).Select(split => (long)split.Value),
            (await LatestAsync("timed")).Statistics.Select(split => split.Rows)
        );

        string Days(int first) =>
            Write($"timed-{first}.csv", $"x\n{string.Join('\n', Enumerable.Range(first, 30))}");
    }

    [Fact]
    public async Task Training_and_scoring_warn_about_blocked_rows()
    {
        var rows = string.Join('\n', Enumerable.Range(0, 60).Select(i => $"{i},{i % 7}"));
        await DoAsync("import", "doubted", Write("doubted-1.csv", $"x,y\n{rows}"));
        await DoAsync("append", "doubted", Write("doubted-2.csv", "x,y\n60,1\n"));
        await DoAsync("append", "doubted", Write("doubted-3.csv", "x,y\n61,2\n"));
        Assert.Contains(
            "1 row was removed",
            await DoAsync("block", "doubted@2", "--reason", "doubt")
        );
        var config = Write(
            "doubted.yaml",
            "{ model: doubted, dataset: doubted@2, input_features: [{ name: x, type: number }], output_features: [{ name: y, type: number }], model_type: trees, trees: { num_iterations: 2 } }"
        );
        var job = Write("doubted-job.yaml", "{ model: doubted, dataset: doubted@3 }");

        var trained = (await silo.Oml("train", config, "--follow")).Done().Out;
        var scored = (await silo.Oml("job", "create", job, "--follow")).Done().Out;

        Assert.Contains("WARNING (blocked_data): Dataset version doubted@2 is blocked", trained);
        Assert.Contains("doubted@3 contains rows of the blocked version doubted@2", scored);
    }

    [Fact]
    public async Task Concurrent_appends_all_arrive()
    {
        await DoAsync("import", "queued", Write("queued-0.csv", "x\n0\n"));

        await Task.WhenAll(
            Enumerable
                .Range(1, 5)
                .Select(i =>
                    DoAsync(
                        "append",
                        "queued",
                        Write(
                            $"queued-{i}.csv",
                            string.Create(CultureInfo.InvariantCulture, $"x\n{i}\n")
                        )
                    )
                )
        );

        Assert.Equal([0, 1, 2, 3, 4, 5], (await ValuesAsync("queued")).Order());
    }

    private async Task<string> DoAsync(params string[] args) =>
        (await silo.Oml(["dataset", .. args])).Done().Out;

    private Task<DatasetManifest> LatestAsync(string name) =>
        _client.Datasets.GetVersionAsync(name, cancellationToken: Token);

    private async Task<IEnumerable<double>> ValuesAsync(string name) =>
        (
            await _client.Datasets.PreviewAsync(name, limit: 100, cancellationToken: Token)
        ).Rows.Select(row => row.Values["x"].GetDouble());

    private string Write(string name, string text)
    {
        File.WriteAllText(silo.Scratch(name), text);
        return silo.Scratch(name);
    }
}
