using System.Globalization;
using System.IO.Compression;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Models;

/// <summary>An update learns the rows that scored it, so later comparisons must use what it predicted before.</summary>
public sealed class JudgedUpdateTests(CasesSilo silo)
{
    private const int BatchRows = 1_000;
    private const string Update = "rows: new, start_from: NAME@latest";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Comparisons_and_rules_use_the_judged_fit_on_rows_that_neither_version_has_seen()
    {
        var model = new Model(silo, "judged");
        await model.AddBatchAsync("--time", "t");
        await model.TrainAsync("promotion: { when: ['rmse > 0'] }");
        await model.AddBatchAsync();
        var test = (await model.TrainAsync(Update))
            .GetProperty("evaluations")
            .EnumerateArray()
            .Single(each => each.GetProperty("split").GetString() == "test");

        var compared = await model.SubmitAsync(
            "evaluate",
            "model: judged@2, slices: { high: a > 0 }"
        );
        var all = compared.GetProperty("slices")[0];
        Assert.Equal(Number(test, "examples"), Number(all, "rows"));
        Assert.Equal(
            Number(test, "metrics", "rmse"),
            Number(all, "metrics", "rootMeanSquareError"),
            tolerance: 0.001
        );
        Assert.InRange(
            Number(compared.GetProperty("slices")[1], "rows"),
            1,
            Number(all, "rows") - 1
        );
        Assert.Equal("judged@2", compared.GetProperty("judgedFits")[0].GetString());

        (await silo.Oml("model", "evaluate", "judged@2", "--dataset", "judged", "--check")).Done();

        // The champion's stored error is lower, but it comes from before the shift.
        var promoted = await model.SubmitAsync(
            "promote",
            "model: judged@2, if: any, when: ['validation.rmse < champion.validation.rmse', 'loss < champion.loss']"
        );
        Assert.True(promoted.GetProperty("isPromoted").GetBoolean(), $"{promoted}");

        var back = await model.SubmitAsync("evaluate", "model: judged@1, against: judged@2");
        Assert.Equal(Number(all, "rows"), Number(back.GetProperty("slices")[0], "rows"));
        Assert.True(back.GetProperty("slices")[0].GetProperty("isWorse").GetBoolean());

        var bundle = silo.Scratch("judged.omlbundle");
        (await silo.Oml("model", "export", "judged@2", bundle)).Done();
        var predictions = (await model.GetAsync(2))
            .GetProperty("judged")
            .GetProperty("predictions")
            .GetString()!;
        await using var archive = await ZipFile.OpenReadAsync(bundle, Token);
        Assert.DoesNotContain(archive.Entries, entry =>
            entry.Name.Contains(predictions[^32..], StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task The_history_scores_each_version_on_the_next_batch_beside_the_first_version()
    {
        var model = new Model(silo, "batches");
        await model.AddBatchAsync();
        await model.TrainAsync("");
        await model.AddBatchAsync();
        await model.TrainAsync(Update);
        await model.AddBatchAsync();

        var history = (await silo.Oml("model", "history", "batches", "--json")).Done().Json;
        var batches = history
            .GetProperty("versions")
            .EnumerateArray()
            .Select(each => each.GetProperty("nextBatch"))
            .ToList();

        Assert.Equal("rmse", history.GetProperty("batchMetric").GetString());
        Assert.All(batches, batch => Assert.Equal(BatchRows, Number(batch, "rows")));
        Assert.True(Number(batches[0], "score") < Number(batches[0], "firstScore"), $"{history}");
        Assert.Equal(Number(batches[1], "score"), Number(batches[1], "firstScore"));
        Assert.Contains(
            "What each batch was worth",
            await silo.Http.GetStringAsync(
                new Uri("console/models/batches", UriKind.Relative),
                Token
            ),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task An_erasure_drops_the_judged_predictions_and_retrains_an_update_from_scratch()
    {
        // An erasure compacts the database, which would disturb the other cases.
        await using var own = new CasesSilo();
        await own.InitializeAsync();
        var model = new Model(own, "erased");
        await model.AddBatchAsync();
        await model.TrainAsync("");
        await model.AddBatchAsync();
        await model.TrainAsync(Update);

        // The receipt is incomplete, because the affected versions are kept.
        (
            await own.Oml(
                "erasure",
                "create",
                "--column",
                "email",
                "user7@example.com",
                "--retrain"
            )
        ).Ended(1);

        Assert.Null(
            (await model.GetAsync(2))
                .GetProperty("judged")
                .Deserialize<Dictionary<string, object?>>()!
                .GetValueOrDefault("predictions")
        );
        Assert.Null(
            (await model.GetAsync(3))
                .GetProperty("lineage")
                .Deserialize<Dictionary<string, object?>>()!
                .GetValueOrDefault("parent")
        );
        var compared = await model.SubmitAsync("evaluate", "model: erased@2, against: erased@1");
        Assert.False(compared.TryGetProperty("judgedFits", out _));
    }

    private static double Number(JsonElement element, params string[] path) =>
        path.Aggregate(element, (parent, name) => parent.GetProperty(name)).GetDouble();

    /// <summary>A regression whose target rises with each batch.</summary>
    private sealed class Model(CasesSilo silo, string name)
    {
        private const int Shift = 5;

        private int _batches;

        public async Task AddBatchAsync(params string[] options)
        {
            var random = new Random(_batches);
            var rows =
                from t in Enumerable.Range(_batches * BatchRows, BatchRows)
                let a = (random.NextDouble() * 4) - 2
                select string.Create(
                    CultureInfo.InvariantCulture,
                    $"{t},user{t}@example.com,{a:0.000},{(2 * a) + (Shift * _batches) + random.NextDouble():0.000}"
                );
            var file = silo.Scratch($"{name}.csv");
            await File.WriteAllLinesAsync(file, rows.Prepend("t,email,a,y"), Token);
            (
                await silo.Oml([
                    "dataset",
                    _batches == 0 ? "import" : "append",
                    name,
                    file,
                    .. options,
                ])
            ).Done();
            _batches++;
        }

        public async Task<JsonElement> TrainAsync(string more)
        {
            var file = await WriteAsync(
                $"model: {name}, dataset: {name}, model_type: trees, input_features: [{{ name: a, type: number }}], output_features: [{{ name: y, type: number }}], {more.Replace("NAME", name, StringComparison.Ordinal)}"
            );
            return (await silo.Oml("train", file, "--follow", "--json")).Done().Json;
        }

        public async Task<JsonElement> SubmitAsync(string kind, string keys) =>
            (await silo.Oml("task", "create", kind, await WriteAsync(keys), "--follow", "--json"))
                .Done()
                .Json.GetProperty("result");

        public async Task<JsonElement> GetAsync(int version) =>
            JsonSerializer.Deserialize<JsonElement>(
                await silo.Http.GetStringAsync(
                    new Uri($"api/v1/models/{name}/versions/{version}", UriKind.Relative),
                    Token
                )
            );

        private async Task<string> WriteAsync(string keys)
        {
            var file = silo.Scratch($"{name}.yaml");
            await File.WriteAllTextAsync(file, $"{{ {keys} }}", Token);
            return file;
        }
    }
}
