using System.Net;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Cases.Tests.Features;

/// <summary>Cases 01 to 03: <c>late</c> equals that day's <c>rain</c>, so that only a point-in-time join scores 1.</summary>
public sealed class PointInTimeTests(CasesSilo silo) : FeatureCases(silo)
{
    [Fact]
    public async Task Every_consumer_joins_rows_at_their_own_time()
    {
        await TrainAsync("pit1");
        var later = CaseFile("later.csv");
        const string Joined =
            "Features: 100 rows joined point-in-time on 'at'; 0 rows with missing features.";

        var evaluated = (await Silo.Oml("model", "evaluate", "pit1", later)).Done().Out;
        Assert.Contains("accuracy 1.0000 (100 of 100)", evaluated);
        Assert.Contains(Joined, evaluated);

        var predicted = (await Silo.Oml("predict", "pit1", "--file", later)).Done();
        Assert.Contains(Joined, predicted.Error);
        Assert.All(Cells(predicted.Out), row =>
            Assert.Equal(row[3] == "1" ? "true" : "false", row[4])
        );

        var job = (
            await Silo.Oml("job", "create", await DocumentAsync("pit1", "batch.yaml"), "--follow")
        ).Done();
        Assert.Contains("200 rows joined point-in-time on 'at'", job.Out);
        var scored = Read<DatasetPreview>(
            (await Silo.Oml("dataset", "rows", "pit1-scored", "--limit", "100", "--json")).Done()
        );
        Assert.All(scored.Rows, row =>
            Assert.Equal(
                $"{row.Values["late"]}" is "1" or "True",
                row.Values["p_late"].GetBoolean()
            )
        );

        var task = (
            await Silo.Oml(
                "task",
                "create",
                "evaluate",
                await DocumentAsync("pit1", "ev.yaml"),
                "--follow",
                "--json"
            )
        ).Done();
        Assert.Equal(
            1,
            task.Json.GetProperty("result")
                .GetProperty("slices")[0]
                .GetProperty("metrics")
                .GetProperty("accuracy")
                .GetDouble()
        );

        Assert.Contains(
            "accuracy 1.0000",
            (await Silo.Oml("model", "evaluate", "pit1", "--dataset", "pit1-trips", "--check"))
                .Done()
                .Out
        );

        await AssertUnusualRowsAreReportedAsync("pit1");
        await AssertUncachedStepScoresAgainAsync("pit1");
    }

    [Fact]
    public async Task A_flow_and_new_rows_follow_the_source_dataset()
    {
        await TrainAsync("pit2");

        Assert.Contains(
            "{ dataset: pit2-trips }",
            (await Silo.Oml("flow", "from-run", "pit2", "pit2")).Done().Out
        );
        (await Silo.Oml("flow", "run", "pit2")).Done();
        (await Silo.Oml("flow", "pause", "pit2")).Done();

        (await Silo.Oml("dataset", "append", "pit2-trips", CaseFile("later.csv"))).Done();
        var on = await DocumentAsync("pit2", "../03-rows-new-with-features/on.yaml");
        var run = (await Silo.Oml("train", on, "--follow", "--json")).Done().Json;
        var evaluations = run.GetProperty("evaluations")
            .EnumerateArray()
            .ToDictionary(e => e.GetProperty("split").GetString()!);
        Assert.Equal(80, evaluations["train"].GetProperty("examples").GetInt32());

        var history = (await Silo.Oml("model", "history", "pit2", "--json")).Done().Json;
        var newest = history
            .GetProperty("versions")
            .EnumerateArray()
            .MaxBy(version => version.GetProperty("version").GetInt32());
        Assert.Equal("pit2-trips@2", newest.GetProperty("dataset").GetString());
        Assert.InRange(newest.GetProperty("forgetting").GetDouble(), -0.1, 0.1);
    }

    [Fact]
    public async Task A_dataset_with_its_own_time_is_scored_with_the_newest_rows_of_the_view()
    {
        // The view's table ends where the training rows end.
        var rain = await File.ReadAllLinesAsync(CaseFile("rain.csv"), Token);
        await ImportAsync("pit3-rain", rain[..201]);
        (
            await Silo.Oml("dataset", "import", "pit3-trips", CaseFile("trips.csv"), "--time", "at")
        ).Done();
        (await Silo.Oml("dataset", "import", "pit3-later", CaseFile("later.csv"))).Done();
        await SaveAsync("pit3-rain", "{ dataset: pit3-rain, keys: [city], time: day, ttl: 12h }");
        var config = await WriteAsync(
            "pit3.yaml",
            "{ model: pit3, dataset: pit3-trips, features: [pit3-rain], input_features: { except: [at] }, output_features: [{ name: late, type: binary }] }"
        );
        Assert.Contains(
            "200 rows joined point-in-time on 'at'",
            (await Silo.Oml("train", config, "--follow", "--run-id", "pit3")).Done().Out
        );

        var task = await WriteAsync(
            "pit3-task.yaml",
            "{ model: pit3@1, dataset: pit3-later, split: all }"
        );
        Assert.Contains(
            "100 rows with missing features",
            (await Silo.Oml("task", "create", "evaluate", task, "--follow")).Done().Out
        );

        // Neither the published snapshot nor the earlier result of the same task may hide the appended rows.
        var more = await WriteAsync("pit3-more.csv", string.Join('\n', [rain[0], .. rain[201..]]));
        (await Silo.Oml("dataset", "append", "pit3-rain", more)).Done();
        Assert.Contains(
            "accuracy 1.0000 (100 of 100)",
            (await Silo.Oml("model", "evaluate", "pit3", CaseFile("later.csv"))).Done().Out
        );
        Assert.Contains(
            "; 0 rows with missing features",
            (await Silo.Oml("task", "create", "evaluate", task, "--follow")).Done().Out
        );

        // Now the source grows too, and its flow trains on the new rows of both.
        (await Silo.Oml("dataset", "append", "pit3-trips", CaseFile("later.csv"))).Done();
        (await Silo.Oml("flow", "from-run", "pit3", "pit3")).Done();
        (await Silo.Oml("flow", "run", "pit3")).Done();
        var retrained = (await Silo.Oml("model", "show", "pit3@2", "--json")).Done().Json;
        Assert.Contains(
            "Features: 300 rows joined point-in-time on 'at'; 0 rows with missing features.",
            retrained.GetProperty("notes").EnumerateArray().Select(note => note.GetString())
        );
    }

    private static string CaseFile(string name) =>
        CasesSilo.File($"projects/01-file-ignores-row-time/{name}");

    private static T Read<T>(OmlRun run) => run.Json.Deserialize<T>(ContractsJson.Options)!;

    private static List<string[]> Cells(string csv) =>
        [
            .. csv.Split("\r\n", StringSplitOptions.RemoveEmptyEntries)
                .Skip(1)
                .Select(line => line.Split(',')),
        ];

    private async Task AssertUncachedStepScoresAgainAsync(string model)
    {
        var job = await File.ReadAllTextAsync(await DocumentAsync(model, "batch.yaml"), Token);
        var flow = await WriteAsync(
            $"{model}-again.yaml",
            $"steps: {{ again: {{ do: score, cache: false, with: {job.Trim()} }} }}"
        );
        (await Silo.Oml("flow", "create", $"{model}-again", flow)).Done();

        var ended = (await Silo.Oml("flow", "run", $"{model}-again", "--json")).Done().Json;

        var run = ended.GetProperty("result").Deserialize<FlowRun>(ContractsJson.Options)!;
        Assert.False(Assert.Single(run.Steps).IsCached);
    }

    private async Task AssertUnusualRowsAreReportedAsync(string model)
    {
        // It rained on 2024-07-19 and not on 2024-07-20.
        var rows = await WriteAsync(
            "pit-rows.json",
            """[{"city":"A","km":2,"at":"2024-07-19"},{"city":"A","km":2,"at":"2024-07-20"},{"city":"Z","km":2}]"""
        );
        var json = Read<PredictionResponse>(
            (await Silo.Oml("predict", model, "--file", rows, "--json")).Done()
        );
        Assert.Equal(
            ["true", "false"],
            json.Predictions.Take(2).Select(prediction => prediction.Label)
        );
        Assert.StartsWith(
            "Features: 2 rows joined point-in-time on 'at'; 1 row joined with the latest values (no 'at' given); 1 row with missing features ('rain' in 1)",
            $"{json.Features}"
        );

        var untimed = await PredictAsync(model, "city,km\nA,2\n");
        Assert.Contains(
            "1 row joined with the latest values (no 'at' given); 0 rows with missing",
            untimed.Done().Error
        );

        // A supplied value wins, and an empty cell is looked up. A row before all events, or without a time, must not get the latest value.
        var mixed = (
            await PredictAsync(
                model,
                "city,km,at,rain\nA,2,2024-07-19,0\nA,2,2024-07-19,\nA,2,2020-01-01,\nA,2,,\nA,2,soon,\n"
            )
        ).Done();
        var cells = Cells(mixed.Out);
        Assert.Equal(["false", "true"], cells.Take(2).Select(row => row[4]));
        Assert.All(cells[2..4], row =>
            Assert.Equal(
                json.Predictions[2].Outputs["late_probability"].GetSingle(),
                JsonSerializer.Deserialize<float>(row[5]),
                1e-6
            )
        );
        Assert.Contains("'at' is 'soon', expected a date", mixed.Out);
        Assert.Contains("with an empty 'at'; 'rain' supplied by the rows", mixed.Error);

        Assert.Contains(
            "has no key column 'city'. The model uses this key",
            (await PredictAsync(model, "km,at\n2,2024-07-19\n")).Ended(2).Error
        );
        using var body = new StringContent(
            """{"instances":[{"city":"A","km":2,"at":"soon"}]}""",
            Encoding.UTF8,
            "application/json"
        );
        using var rejected = await Silo.Http.PostAsync(
            $"/api/v1/models/{model}/predict",
            body,
            Token
        );
        Assert.Equal(HttpStatusCode.BadRequest, rejected.StatusCode);
    }

    private async Task<OmlRun> PredictAsync(string model, string csv) =>
        await Silo.Oml("predict", model, "--file", await WriteAsync("pit-rows.csv", csv));

    private async Task TrainAsync(string name)
    {
        (await Silo.Oml("dataset", "import", $"{name}-rain", CaseFile("rain.csv"))).Done();
        (await Silo.Oml("dataset", "import", $"{name}-trips", CaseFile("trips.csv"))).Done();
        (
            await Silo.Oml(
                "feature-view",
                "create",
                $"{name}-rain",
                await DocumentAsync(name, "view.yaml")
            )
        ).Done();
        (await Silo.Oml("feature-view", "publish", $"{name}-rain")).Done();
        (
            await Silo.Oml(
                "train",
                await DocumentAsync(name, "train.yaml"),
                "--follow",
                "--run-id",
                name
            )
        ).Done();
    }

    /// <summary>Copies one of the case's documents with the test's own names.</summary>
    private async Task<string> DocumentAsync(string name, string file)
    {
        var text = await File.ReadAllTextAsync(CaseFile(file), Token);
        return await WriteAsync(
            $"{name}-{Path.GetFileName(file)}",
            text.Replace("c1", name, StringComparison.Ordinal)
        );
    }
}
