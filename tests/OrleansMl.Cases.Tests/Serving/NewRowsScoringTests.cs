using System.Globalization;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>Has a silo of its own, because an erasure reaches all data.</summary>
public sealed class NewRowsScoringTests(CasesSilo silo) : IClassFixture<CasesSilo>
{
    private const string Job = "model: nr, dataset: nr-rows, keep: [person], prefix: p_";

    private int _rows;

    [Fact]
    public async Task Scores_of_new_rows_add_up_to_those_of_all_rows_after_merges_an_erasure_and_an_unblocking()
    {
        var random = new Random(3);
        await OmlAsync("dataset", "import", "nr-rows", Draw(random, 200));
        await OmlAsync(
            "train",
            Write(
                "{ dataset: nr-rows, model: nr, model_type: trees, input_features: [{ name: x, type: number }], output_features: [{ name: y, type: number }] }"
            ),
            "--follow"
        );
        Assert.Equal(200, await ScoreNewAsync());

        for (var round = 0; round < 8; round++)
        {
            var before = _rows;
            for (var append = random.Next(1, 5); append > 0; append--)
                await OmlAsync("dataset", "append", "nr-rows", Draw(random, random.Next(1, 9)));
            if (round == 3)
                await OmlAsync(
                    "erasure",
                    "create",
                    "--column",
                    "person",
                    "nr-person-207",
                    "nr-person-201"
                );

            Assert.Equal(_rows - before, await ScoreNewAsync());
        }
        Assert.Equal(0, await ScoreNewAsync());

        var doubtful = (await silo.Oml("dataset", "append", "nr-rows", Draw(random, 5), "--json"))
            .Done()
            .Json.GetProperty("id")
            .GetString()!;
        Assert.Equal(5, await ScoreNewAsync());
        await AssertFreshAsync(_rows - 2);

        // Removed and restored rows have all rows scored again.
        await OmlAsync("dataset", "block", doubtful, "--reason", "doubt");
        await OmlAsync("dataset", "append", "nr-rows", Draw(random, 5));
        Assert.Equal(_rows - 7, await ScoreNewAsync());
        await OmlAsync("dataset", "unblock", doubtful, "--reason", "fine");
        Assert.Equal(_rows - 2, await ScoreNewAsync());
        await AssertFreshAsync(_rows - 2);

        var changed = await OmlAsync(
            "job",
            "create",
            Write($"{{ {Job}2, rows: new, output: nr-scores }}"),
            "--follow"
        );
        Assert.Matches(
            "Scored all rows of nr-rows@[0-9]+, because nr-scores@[0-9]+ has other columns",
            changed
        );
        Assert.Contains(
            "needs an 'output'",
            (await silo.Oml("job", "create", Write($"{{ {Job}, rows: new }}"))).Error
        );
        Assert.Contains(
            "expected another dataset",
            (
                await silo.Oml("job", "create", Write($"{{ {Job}, rows: new, output: nr-rows }}"))
            ).Error
        );
    }

    private async Task AssertFreshAsync(int rows)
    {
        await OmlAsync("job", "create", Write($"{{ {Job}, output: nr-fresh }}"), "--follow");
        var fresh = await ExportAsync("nr-fresh");
        Assert.Equal(1 + rows, fresh.Length);
        Assert.Equal(fresh, await ExportAsync("nr-scores"));
    }

    private async Task<long> ScoreNewAsync()
    {
        var id = $"nr-{Guid.NewGuid():N}";
        await OmlAsync(
            "job",
            "create",
            Write($"{{ {Job}, rows: new, output: nr-scores }}"),
            "--job-id",
            id,
            "--follow"
        );
        return JsonSerializer
            .Deserialize<JsonElement>(await OmlAsync("job", "show", id, "--json"))
            .GetProperty("rowsDone")
            .GetInt64();
    }

    private async Task<string[]> ExportAsync(string dataset)
    {
        var path = silo.Scratch($"{Guid.NewGuid():N}.csv");
        await OmlAsync("dataset", "export", dataset, path);
        return await File.ReadAllLinesAsync(path, TestContext.Current.CancellationToken);
    }

    private string Draw(Random random, int rows) =>
        Write(
            string.Join(
                '\n',
                Enumerable
                    .Range(0, rows)
                    .Select(_ => random.Next(1_000))
                    .Select(x =>
                        string.Create(
                            CultureInfo.InvariantCulture,
                            $"nr-person-{_rows++},{x / 8.0},{2 * x + random.Next(9) + 0.5}"
                        )
                    )
                    .Prepend("person,x,y")
            ),
            "csv"
        );

    private string Write(string text, string extension = "yaml")
    {
        var path = silo.Scratch($"{Guid.NewGuid():N}.{extension}");
        File.WriteAllText(path, text);
        return path;
    }

    private async Task<string> OmlAsync(params string[] args) => (await silo.Oml(args)).Done().Out;
}
