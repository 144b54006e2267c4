using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>Scores realistic files with a model trained on other rows.</summary>
public sealed class RowPredictionTests(CasesSilo silo)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Inputs_of_0_and_1_are_accepted_as_booleans_by_every_API()
    {
        await TrainAsync("inputs-0-1");

        var evaluated = await silo.Oml(
            "model",
            "evaluate",
            "inputs-0-1",
            "--dataset",
            "inputs-0-1",
            "--check",
            "--json"
        );
        Assert.Equal(1, evaluated.Done().Json.GetProperty("accuracy").GetDouble());
        (await BatchAsync("inputs-0-1")).Done();
        Assert.All(await RowsAsync("inputs-0-1-scored"), row =>
            Assert.Equal(Text(row, "room"), Text(row, "predicted_room"))
        );
        foreach (var (heated, lit) in new[] { ("1", "0"), ("true", "false"), ("1.0", "no") })
            Assert.Equal(
                "warm",
                await LabelAsync("inputs-0-1", $"heated={heated}", $"lit={lit}", "area=20.5")
            );
    }

    [Fact]
    public async Task An_input_is_found_by_its_name_and_by_its_column()
    {
        await TrainAsync("spaces-in-names");

        var evaluated = await silo.Oml(
            "model",
            "evaluate",
            "spaces-in-names",
            "--dataset",
            "spaces-in-names",
            "--check"
        );
        Assert.Contains("1.0000", evaluated.Done().Out);
        var file = await silo.Oml(
            "model",
            "evaluate",
            "spaces-in-names",
            CasesSilo.File("data/spaces-in-names.csv"),
            "--json"
        );
        Assert.Equal(60, file.Done().Json.GetProperty("correct").GetInt32());
        (await BatchAsync("spaces-in-names")).Done();
        Assert.All(await RowsAsync("spaces-in-names-scored"), row =>
            Assert.Equal(Text(row, "tree name"), Text(row, "predicted_tree"))
        );
        Assert.Equal(
            "oak",
            await LabelAsync("spaces-in-names", "leaf length (cm)=6.1", "leaf width (cm)=1.0")
        );
        Assert.Equal(
            "oak",
            await LabelAsync("spaces-in-names", "leaf_length=6.1", "leaf_width=1.0")
        );
    }

    [Fact]
    public async Task Codes_stay_strings_an_empty_cell_is_imputed_and_an_unseen_code_is_reported()
    {
        await TrainAsync("codes");

        // A file in which all codes look like numbers.
        await ImportAsync("codes-digits-only");
        (await BatchAsync("codes-digits-only")).Done();
        Assert.Equal(
            ["left", "left", "right", "left", "right"],
            (await RowsAsync("codes-digits-only-scored")).Select(row => Text(row, "side"))
        );
        Assert.Equal("left", await LabelAsync("codes", "code=204", "weight=10.2"));

        await ImportAsync("codes-empty-cell");
        var job = (await BatchAsync("codes-empty-cell")).Done();
        Assert.Contains(
            "imputed in columns that had no missing values in training: 'weight' with",
            job.Out
        );
        Assert.Equal(
            ["B7 left", "204 left", "315 right", "C2 right", "101 left"],
            (await RowsAsync("codes-empty-cell-scored")).Select(row =>
                $"{Text(row, "code")} {Text(row, "side")}"
            )
        );

        await ImportAsync("codes-unseen");
        var unseen = (await BatchAsync("codes-unseen")).Done();
        Assert.Contains("training never saw 'Z9' in 'code'", unseen.Out);
        Assert.Equal(3, (await RowsAsync("codes-unseen-scored")).Count);
        var row = await silo.Oml("predict", "codes", "--row", "code=Z9", "weight=10");
        Assert.Contains("training never saw 'Z9' in 'code'", row.Done().Out);
    }

    [Fact]
    public async Task A_file_is_scored_in_one_step_and_keeps_its_columns_next_to_the_predictions()
    {
        (
            await silo.Oml("dataset", "import", "file-codes", CasesSilo.File("data/codes.csv"))
        ).Done();
        var yaml = silo.Scratch("file-codes.yaml");
        await File.WriteAllTextAsync(
            yaml,
            (await File.ReadAllTextAsync(CasesSilo.File("data/codes.yaml"), Cancel)).Replace(
                ": codes",
                ": file-codes",
                StringComparison.Ordinal
            ),
            Cancel
        );
        (await silo.Oml("train", yaml, "--follow")).Done();
        var rows = silo.Scratch("rows.csv");
        await File.WriteAllTextAsync(
            rows,
            "code,weight,remark\n204,10.20,=1+1\n315,,-2.5E-05\nZ9,+9.5,-x\n101,heavy,\"a, \"\"b\"\"\"\nC2,11,\n",
            Cancel
        );

        var answered = await silo.Oml("predict", "file-codes", "--file", rows);

        var lines = answered.Done().Out.Split("\r\n");
        Assert.Equal(
            "code,weight,remark,predicted_side,predicted_side_probability,predicted_side_probability_left,predicted_side_probability_right,note",
            lines[0]
        );
        // Values are unchanged, except for escaped spreadsheet formulas.
        Assert.StartsWith("204,10.20,\"'=1+1\",left,0.", lines[1]);
        Assert.StartsWith("315,,-2.5E-05,right,", lines[2]);
        Assert.EndsWith("for the missing 'weight'", lines[2]);
        Assert.StartsWith("Z9,+9.5,\"'-x\",", lines[3]);
        Assert.EndsWith(",training never saw 'Z9' in 'code'", lines[3]);
        Assert.Equal(
            "101,heavy,\"a, \"\"b\"\"\",,,,,\"no answer: line 5, 'weight' is 'heavy', expected a number\"",
            lines[4]
        );
        Assert.StartsWith("C2,11,,right,", lines[5]);
        var right = lines[5].Split(',');
        Assert.Equal(right[4], right[6]);
        Assert.Equal(1, Number(right[5]) + Number(right[6]), 1e-5);
        Assert.Contains("5 rows, 1 without a prediction", answered.Error);
        Assert.Contains("training never saw 'Z9' in 'code' (1 row)", answered.Error);

        var output = silo.Scratch("scored.csv");
        (await silo.Oml("predict", "file-codes", "--file", rows, "--output", output)).Done();
        Assert.Equal(answered.Out, await File.ReadAllTextAsync(output, Cancel));

        // 5,000 samples cost 5,002 evaluations per row, so these rows exceed the limit of a single request.
        var explained = await silo.Oml(
            "predict",
            "file-codes",
            "--file",
            rows,
            "--explain",
            "shapley-sampling",
            "--samples",
            "5000",
            "--class",
            "right"
        );
        lines = explained.Done().Out.Split("\r\n");
        Assert.EndsWith(
            "_probability_right,explained_class,explained_value,base_value,contribution_code,contribution_weight,note",
            lines[0]
        );
        Assert.Contains("5 rows, 1 without a prediction", explained.Error);
        var cells = lines[5].Split(',');
        Assert.Equal("right", cells[7]);
        Assert.Equal(Number(cells[6]), Number(cells[8]), 1e-4);
        Assert.Equal(Number(cells[8]), cells[9..12].Sum(Number), 1e-4);

        var unusable = silo.Scratch("unusable.csv");
        await File.WriteAllTextAsync(unusable, "code,weight\n101,heavy\n", Cancel);
        (await silo.Oml("predict", "file-codes", "--file", unusable)).Ended(1);
        (await silo.Oml("predict", "file-codes", "--file", unusable, "--json")).Ended(1);

        // The same over HTTP. A file that lacks an input is rejected entirely.
        using var content = new StringContent("weight\n5\n");
        var rejected = await silo.Http.PostAsync(
            "api/v1/models/file-codes/predict/file",
            content,
            Cancel
        );
        Assert.Equal(400, (int)rejected.StatusCode);
        var error = await rejected.Content.ReadFromJsonAsync<JsonElement>(Cancel);
        Assert.Contains("'code'", error.GetProperty("error").GetString());
    }

    [Fact]
    public async Task Integers_written_by_data_frames_match_their_original_categories()
    {
        (await silo.Oml("dataset", "import", "store", CasesSilo.File("more/store.csv"))).Done();
        (await silo.Oml("train", CasesSilo.File("more/store.yaml"), "--follow")).Done();

        var answers = await Task.WhenAll(
            new object?[] { 1, 1.0, "1", "1.0" }.Select(async store =>
            {
                using var response = await silo.Http.PostAsJsonAsync(
                    "api/v1/models/store/predict",
                    new { instances = new[] { new { store } } },
                    Cancel
                );
                response.EnsureSuccessStatusCode();
                var answer = await response.Content.ReadFromJsonAsync<JsonElement>(Cancel);
                return answer.GetProperty("predictions")[0].GetRawText();
            })
        );

        Assert.Single(answers.Distinct());
        Assert.DoesNotContain("never saw", answers[0]);
        Assert.Contains(
            "never saw '7'",
            (await silo.Oml("predict", "store", "--row", "store=7.0"))
                .Done()
                .Out.Replace("7.0", "7", StringComparison.Ordinal)
        );
    }

    private static double Number(string cell) => double.Parse(cell, CultureInfo.InvariantCulture);

    private async Task TrainAsync(string name)
    {
        await ImportAsync(name);
        (await silo.Oml("train", CasesSilo.File($"data/{name}.yaml"), "--follow")).Done();
    }

    private async Task ImportAsync(string name) =>
        (await silo.Oml("dataset", "import", name, CasesSilo.File($"data/{name}.csv"))).Done();

    private Task<OmlRun> BatchAsync(string name) =>
        silo.Oml("job", "create", CasesSilo.File($"data/{name}-batch.yaml"), "--follow");

    private async Task<string?> LabelAsync(string model, params string[] row) =>
        (await silo.Oml(["predict", model, "--json", "--row", .. row]))
            .Done()
            .Json.GetProperty("predictions")[0]
            .GetProperty("label")
            .GetString();

    private async Task<IReadOnlyList<JsonElement>> RowsAsync(string dataset)
    {
        var rows = (await silo.Oml("dataset", "rows", dataset, "--json")).Done().Json;
        return [.. rows.GetProperty("rows").EnumerateArray()];
    }

    private static string? Text(JsonElement row, string column)
    {
        var value = row.GetProperty("values").GetProperty(column);
        return value.ValueKind == JsonValueKind.String ? value.GetString() : value.GetRawText();
    }
}
