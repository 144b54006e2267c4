namespace OrleansMl.Cases.Tests.Serving;

/// <summary>A missing value means the same when a model is trained and when it is scored.</summary>
public sealed class MissingValuesTests(CasesSilo silo)
{
    [Fact]
    public async Task A_boolean_column_with_blanks_is_scored_in_every_spelling()
    {
        string[] members = ["True", "False", ""];
        var file = await ImportAsync("blank-flags", "member,y", row =>
            $"{members[row % 3]},{10.5 * (row % 3)}"
        );
        await TrainAsync("blank-flags", "input_features: all, model_type: trees");

        Assert.InRange(await ErrorAsync("blank-flags", file), 0, 0.5);
        foreach (var spelling in new[] { "true", "TRUE", "yes", "1" })
            Assert.Equal(0, await PredictAsync("blank-flags", $"member={spelling}"), 0.5);
        Assert.Equal(10.5, await PredictAsync("blank-flags", "member=0"), 0.5);
    }

    [Fact]
    public async Task A_file_is_read_with_the_missing_value_markers_of_the_training_data()
    {
        var file = await ImportAsync(
            "markers",
            "x,y",
            row => row % 10 == 0 ? "-999,150.5" : $"{row},{row + 0.5}",
            "--missing=-999"
        );
        await TrainAsync("markers", "input_features: all");

        Assert.InRange(await ErrorAsync("markers", file), 0, 5);
        var scored = (await silo.Oml("model", "evaluate", "markers", file)).Done();
        Assert.Contains("'-999' means a missing value", scored.Error);
    }

    [Fact]
    public async Task Markers_outlast_an_append_and_a_feature_join()
    {
        static string Row(int row) =>
            row % 10 == 0 ? $"{row % 3},-999,150.5" : $"{row % 3},{row},{row + 0.5}";
        var file = await ImportAsync("joined-markers", "shop,x,y", Row, "--missing=-999");
        var more = await WriteAsync("joined-markers-more.csv", "shop,x,y\n1,unknown,150.25\n");
        (await silo.Oml("dataset", "append", "joined-markers", more, "--missing=unknown")).Done();
        var shops = await WriteAsync("marker-shops.csv", "shop,size\n0,1.5\n1,7.5\n2,3.5\n");
        (await silo.Oml("dataset", "import", "marker-shops", shops)).Done();
        var view = await WriteAsync("marker-shops.yaml", "{ dataset: marker-shops, keys: [shop] }");
        (await silo.Oml("feature-view", "create", "marker-shops", view)).Done();
        await TrainAsync("joined-markers", "features: [marker-shops], input_features: all");

        Assert.InRange(await ErrorAsync("joined-markers", file), 0, 5);
    }

    [Fact]
    public async Task A_scored_file_says_how_its_numbers_were_read_and_its_boolean_classes_match()
    {
        var file = await ImportAsync("shares", "share,y", row =>
            $"{row / 3}%,{(row < 150 ? "False" : "True")}"
        );
        await TrainAsync("shares", "input_features: all, model_type: trees", output: "category");

        var evaluated = (await silo.Oml("model", "evaluate", "shares", file, "--json")).Done();

        Assert.InRange(evaluated.Json.GetProperty("accuracy").GetDouble(), 0.95, 1);
        var scored = (await silo.Oml("predict", "shares", "--file", file)).Done();
        Assert.Contains("column 'share': in percent (10% is read as 10)", scored.Error);
    }

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    public async Task A_constant_fill_is_the_same_as_sending_that_number(string kind)
    {
        var name = $"fill-{kind}";
        await ImportAsync(name, "promo,y", row => row % 2 == 0 ? "3,20.5" : ",10.5");
        await TrainAsync(
            name,
            "input_features: [{ name: promo, type: number, preprocessing: { missing: constant, fill: 7 } }]"
                + (kind == "trees" ? ", model_type: trees" : "")
        );

        Assert.Equal(20.5, await PredictAsync(name, "promo=3"), 0.5);
        Assert.Equal(10.5, await PredictAsync(name, "promo=7"), 0.5);
        Assert.Equal(10.5, await PredictAsync(name, "promo="), 0.5);
    }

    [Fact]
    public async Task Warm_started_trees_keep_imputing_the_mean_after_the_first_missing_values_arrive()
    {
        const string Trees = "input_features: all, model_type: trees";
        await ImportAsync("late-blanks", "income,y", row => $"{1000 + row},{row + 0.5}");
        await TrainAsync("late-blanks", Trees);

        await ImportAsync("late-blanks", "income,y", row =>
            row < 3 ? $",{150.5 + row}" : $"{1000 + row},{row + 0.5}"
        );
        await TrainAsync(
            "late-blanks",
            $"{Trees}, start_from: late-blanks@1, trees: {{ num_iterations: 2 }}"
        );

        Assert.Equal(150, await PredictAsync("late-blanks", "income="), 20.0);
    }

    private async Task<string> ImportAsync(
        string name,
        string header,
        Func<int, string> line,
        params string[] options
    )
    {
        var file = await WriteAsync(
            $"{name}.csv",
            string.Join('\n', [header, .. Enumerable.Range(0, 300).Select(line)])
        );
        (
            await silo.Oml([
                "dataset",
                "import",
                name,
                file,
                "--validation=0",
                "--test=0",
                .. options,
            ])
        ).Done();
        return file;
    }

    private async Task TrainAsync(string name, string keys, string output = "number")
    {
        var file = await WriteAsync(
            $"{name}.yaml",
            $"{{ model: {name}, dataset: {name}, output_features: [{{ name: y, type: {output} }}], {keys} }}"
        );
        (await silo.Oml("train", file, "--follow")).Done();
    }

    private async Task<string> WriteAsync(string name, string text)
    {
        var file = silo.Scratch(name);
        await File.WriteAllTextAsync(file, text, TestContext.Current.CancellationToken);
        return file;
    }

    private async Task<double> ErrorAsync(string model, string file) =>
        (await silo.Oml("model", "evaluate", model, file, "--json"))
            .Done()
            .Json.GetProperty("metrics")
            .GetProperty("mae")
            .GetDouble();

    private async Task<double> PredictAsync(string model, string cell) =>
        (await silo.Oml("predict", model, "--json", "--row", cell))
            .Done()
            .Json.GetProperty("predictions")[0]
            .GetProperty("value")
            .GetDouble();
}
