namespace OrleansMl.Cases.Tests.Training;

/// <summary>Trains on small tables with typical configurations and checks the predictions.</summary>
public sealed class LearnedFromSmallTablesTests(CasesSilo silo)
{
    [Fact]
    public async Task Unix_times_a_minute_apart_get_predictions_a_minute_apart()
    {
        await TrainAsync("seen", "more/seen.csv", "more/seen.yaml");

        Assert.Equal(0, await NumberAsync("seen", "load", "seen_at=1700000000"), 0.3);
        Assert.Equal(1.67, await NumberAsync("seen", "load", "seen_at=1700000060"), 0.3);
    }

    [Fact]
    public async Task A_constant_column_has_no_effect_and_an_unseen_category_is_neutral()
    {
        (await silo.Oml("dataset", "import", "year", CasesSilo.File("more/year.csv"))).Done();
        var unseen = new List<double>();
        foreach (var seed in new[] { 1, 2, 4 })
        {
            var model = $"year-{seed}";
            (
                await silo.Oml("train", CasesSilo.File($"more/{model}.yaml"), "--follow", "--json")
            ).Done();

            var now = await NumberAsync(
                model,
                "left_probability",
                "income=0",
                "year=2024",
                "plan=plus"
            );
            var later = await NumberAsync(
                model,
                "left_probability",
                "income=0",
                "year=2034",
                "plan=plus"
            );
            Assert.Equal(now, later);
            unseen.Add(
                await NumberAsync(model, "left_probability", "income=0", "year=2024", "plan=gold")
            );
        }
        Assert.All(unseen, probability => Assert.InRange(probability, 0.47, 0.57));
    }

    [Fact]
    public async Task Three_separable_classes_are_distinguished()
    {
        var run = await TrainAsync("three-kinds", "data/three-kinds.csv", "data/three-kinds.yaml");

        Assert.True(Accuracy(run) >= 0.95, run.Out);
    }

    [Fact]
    public async Task Rows_without_a_target_are_left_out_with_a_note()
    {
        var run = await TrainAsync(
            "empty-targets",
            "data/empty-targets.csv",
            "data/empty-targets.yaml"
        );

        Assert.Equal(1, Accuracy(run));
        Assert.Contains(
            "6 of 60 rows have a missing value in 'outcome' and were excluded.",
            Notes(run)
        );
    }

    [Fact]
    public async Task A_date_encodes_its_season_and_a_date_used_as_a_category_gets_a_warning()
    {
        var typed = silo.Scratch("dates-typed.yaml");
        await File.WriteAllTextAsync(
            typed,
            """
            model: dates-typed
            dataset: dates
            input_features: [{ name: measured, type: date }]
            output_features: [{ name: season, type: category }]
            """,
            TestContext.Current.CancellationToken
        );

        var category = await TrainAsync("dates", "data/dates.csv", "data/dates.yaml");
        var date = (await silo.Oml("train", typed, "--follow", "--json")).Done();

        Assert.Contains(Notes(category), note =>
            note!.Contains("use type: date", StringComparison.Ordinal)
        );
        Assert.True(Accuracy(date) >= 0.9, date.Out);
    }

    private async Task<OmlRun> TrainAsync(string dataset, string table, string configuration)
    {
        (await silo.Oml("dataset", "import", dataset, CasesSilo.File(table))).Done();
        return (
            await silo.Oml("train", CasesSilo.File(configuration), "--follow", "--json")
        ).Done();
    }

    private static double Accuracy(OmlRun run) =>
        run
            .Json.GetProperty("evaluations")
            .EnumerateArray()
            .Last()
            .GetProperty("metrics")
            .GetProperty("accuracy")
            .GetDouble();

    private static IEnumerable<string?> Notes(OmlRun run) =>
        run.Json.GetProperty("notes").EnumerateArray().Select(note => note.GetString());

    private async Task<double> NumberAsync(string model, string output, params string[] row)
    {
        var answer = await silo.Oml(["predict", model, "--json", "--row", .. row]);
        return answer
            .Done()
            .Json.GetProperty("predictions")[0]
            .GetProperty("outputs")
            .GetProperty(output)
            .GetDouble();
    }
}
