using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cases.Tests.Training;

/// <summary>Scores are measured on rows that stand for new ones: later, of other entities, and not duplicates.</summary>
public sealed class HonestValidationTests(CasesSilo silo)
{
    private static readonly string RandomWalk = CasesSilo.File(
        "projects/06-random-split-of-time/past.csv"
    );

    [Fact]
    public async Task Duplicated_coin_tosses_score_no_better_than_chance()
    {
        await OmlAsync(
            "dataset",
            "import",
            "coins",
            CasesSilo.File("edges/coins.csv"),
            "--validation",
            "0",
            "--test",
            "0"
        );

        var run = await TrainAsync(
            "coins",
            await File.ReadAllTextAsync(
                CasesSilo.File("edges/coins.yaml"),
                TestContext.Current.CancellationToken
            )
        );

        Assert.InRange(
            run.Evaluations.Single(e => e.Split == "cross_validation").Metrics["accuracy"],
            0.3,
            0.65
        );
    }

    [Fact]
    public async Task An_outlier_does_not_make_a_useless_model_look_better_than_the_baseline()
    {
        var file = silo.Scratch("outlier.csv");
        await File.WriteAllLinesAsync(
            file,
            [
                "x,y",
                .. Enumerable.Range(0, 100).Select(row => $"{row},{(row == 50 ? 1000.5 : 0.5)}"),
            ],
            TestContext.Current.CancellationToken
        );
        await OmlAsync("dataset", "import", "outlier", file, "--validation", "0", "--test", "0");

        var run = await TrainAsync(
            "outlier",
            "{ model: outlier, dataset: outlier, input_features: all, output_features: [{ name: y, type: number }], cross_validation: 10 }"
        );

        // The mean, 10.5, misses nine folds by 10 and the outlier's fold by √((9 × 10² + 990²) / 10).
        var scores = run.Evaluations.Single(e => e.Split == "cross_validation");
        Assert.Equal(40.32, scores.Baseline["rmse"], 0.01);
        Assert.True(scores.Metrics["rmse"] > scores.Baseline["rmse"]);
    }

    [Fact]
    public async Task A_search_can_optimize_the_pinball_loss_of_a_quantile()
    {
        var state = await SearchAsync(
            "quantile-walk",
            "{ optimize: [pinball], trials: 2, training: { model: quantile-walk, dataset: quantile-walk, input_features: all, output_features: [{ name: price, type: number, loss: { type: quantile, quantile: 0.9 } }], model_type: trees, trees: { num_iterations: { from: 2, to: 40 } } } }",
            RandomWalk
        );

        Assert.Equal(
            state.Trials.Min(trial => trial.Metrics["pinball"]),
            state.Scores["pinball"],
            1e-6
        );
    }

    [Fact]
    public async Task Auto_validates_a_random_walk_by_time_and_says_so()
    {
        var state = await SearchAsync(
            "walk",
            "{ dataset: walk, targets: [price], trials: 2, seed: 3 }",
            RandomWalk
        );

        Assert.Equal("day", state.DetectedTime);
        Assert.True(state.Scores["r2"] < 0.5, $"R² {state.Scores["r2"]}");
        Assert.DoesNotContain(state.Warnings!, warning =>
            warning.Code == TrainingWarningCodes.TemporalLeakage
        );
        var shown = (await OmlAsync("search", "show", "walk")).Out;
        Assert.Contains("validated by time", shown);
        Assert.Contains("95% confidence intervals", shown);
        Assert.Contains("time:", (await OmlAsync("search", "best", "walk")).Out);
    }

    [Fact]
    public async Task One_absurd_target_decides_no_model_score_or_comparison()
    {
        // Every split has one.
        var lines = Enumerable
            .Range(0, 600)
            .Select(row =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{row},{(row is 7 or 8 or 9 ? 1_000_000_000 : (2 * row) + (row * 37 % 11))},{(row % 10) switch { 8 => "validation", 9 => "test", _ => "train" }}"
                )
            );
        var file = Write("absurd.csv", $"x,y,part\n{string.Join('\n', lines)}");
        await OmlAsync("dataset", "import", "absurd", file, "--split-by", "part");
        const string Config =
            "model: absurd\ndataset: absurd\ninput_features: [{ name: x, type: number }]\noutput_features: [{ name: y, type: number }]\ncombiner: { type: linear }\n";

        var run = await TrainAsync("absurd", Config);
        var kept = await TrainAsync(
            "absurd-kept",
            $"{Config}outcomes: {{ keep_implausible: true }}"
        );
        var compared = await OmlAsync(
            "task",
            "create",
            "evaluate",
            Write(
                "absurd-compare.yaml",
                "{ model: absurd@1, against: absurd@2, dataset: absurd, split: all }"
            ),
            "--follow",
            "--json"
        );
        var evaluated = await OmlAsync(
            "model",
            "evaluate",
            "absurd@1",
            "--dataset",
            "absurd",
            "--json"
        );

        Assert.InRange(run.Evaluations.Single(e => e.Split == "test").Metrics["rmse"], 0, 5);
        Assert.Contains(run.Notes, note =>
            note.StartsWith("Left out 3 rows", StringComparison.Ordinal)
        );
        Assert.InRange(kept.Evaluations.Single(e => e.Split == "test").Metrics["rmse"], 1e7, 1e9);
        var scores = Assert.Single(
            JsonSerializer
                .Deserialize<ModelComparison>(
                    Parse<WorkSnapshot>(compared).Result!,
                    ContractsJson.Options
                )!
                .Slices
        );
        Assert.Equal((597, true), (scores.Rows, scores.IsBetter));
        Assert.InRange(
            Parse<JsonElement>(evaluated).GetProperty("metrics").GetProperty("rmse").GetDouble(),
            0,
            5
        );
    }

    [Theory]
    [InlineData("walk-shuffled", "$1-$2-$3")]
    [InlineData("walk-digits", "$1$2$3")]
    public async Task A_random_split_of_a_random_walk_passes_no_rule_and_warns_with_the_fix(
        string name,
        string date
    )
    {
        var file = silo.Scratch($"{name}.csv");
        var rows = await File.ReadAllTextAsync(RandomWalk, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            file,
            Regex.Replace(rows, @"(\d{4})-(\d\d)-(\d\d)", date),
            TestContext.Current.CancellationToken
        );
        await OmlAsync("dataset", "import", name, file);

        var run = await TrainAsync(
            name,
            $"{{ model: {name}, dataset: {name}, input_features: all, output_features: [{{ name: price, type: number }}], model_type: trees, promotion: {{ when: ['r2 >= 0.8'] }} }}"
        );

        var warning = Assert.Single(run.Warnings!, warning =>
            warning.Code == TrainingWarningCodes.TemporalLeakage
        );
        Assert.Contains("--time day", warning.Message);
        Assert.InRange(run.Evaluations.Single(e => e.Split == "test").Metrics["r2"], 0.8, 1);
        Assert.False(run.Promotion!.Promoted);
        Assert.Contains("later rows by 'day'", run.Promotion.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("search.yaml")]
    [InlineData("search-listed.yaml")]
    [InlineData("automatic")]
    public async Task Search_trials_train_with_the_feature_views(string file)
    {
        var name = $"c9-{Path.GetFileNameWithoutExtension(file)}";
        const string Folder = "projects/09-search-trials-lack-features";
        const string Data = "projects/01-file-ignores-row-time";
        await OmlAsync("dataset", "import", $"{name}-rain", CasesSilo.File($"{Data}/rain.csv"));
        await OmlAsync("dataset", "import", $"{name}-trips", CasesSilo.File($"{Data}/trips.csv"));
        await OmlAsync(
            "feature-view",
            "create",
            $"{name}-rain",
            Write($"{name}-view.yaml", Read("view.yaml"))
        );
        var document =
            file == "automatic"
                ? $"{{ dataset: {name}-trips, targets: [late], trials: 2, time: at, features: [{name}-rain], except: [km] }}"
                : Read(file);

        var state = await SearchAsync(name, document);

        Assert.Equal([1, 1], state.Trials.Select(trial => trial.Metrics["roc_auc"]));
        Assert.Equal(1, state.Scores["roc_auc"]);
        Assert.Contains($"{name}-rain", state.Configuration);

        string Read(string path) =>
            File.ReadAllText(CasesSilo.File($"{Folder}/{path}"))
                .Replace("model: c9", $"model: {name}")
                .Replace("c1-", $"{name}-");
    }

    [Fact]
    public async Task Auto_leaves_an_existing_dataset_fit_for_comparisons()
    {
        await OmlAsync("dataset", "import", "retained", Days("first.csv", 0, 200), "--time", "day");

        var unrelated = await silo.Oml(
            "auto",
            Write("retained.csv", "a,y\n1,2\n3,4\n"),
            "--target",
            "y"
        );
        // An unknown target ends each command after its import.
        var same = await silo.Oml("auto", Days("retained.csv", 0, 200), "--target", "none");
        var longer = await silo.Oml("auto", Days("retained.csv", 0, 300), "--target", "none");
        var renamed = await silo.Oml(
            "auto",
            Days("retained.csv", 0, 50),
            "--target",
            "none",
            "--name",
            "retained-apart"
        );

        Assert.Contains("pass a different --name", unrelated.Ended(2).Error);
        Assert.Contains("Using retained@1", same.Out);
        Assert.Contains("retained@2 replaces retained@1", longer.Error);
        Assert.Contains("retained-apart@1: 50 rows", renamed.Out);
        var latest = Parse<DatasetManifest>(
            await OmlAsync("dataset", "show", "retained@2", "--json")
        );
        Assert.Equal("day", latest.Splits.Time);
        Assert.Equal([240, 30, 30], latest.Statistics.Select(split => split.Rows));
    }

    [Theory]
    [InlineData("rolling", "", 160)]
    [InlineData("rolling-folds", "cross_validation: 2", 180)]
    public async Task After_an_append_new_rows_and_comparisons_follow_the_moved_split(
        string name,
        string folds,
        int trainedFirst
    )
    {
        var config = $$"""
            model: {{name}}
            dataset: {{name}}
            input_features: [{ name: x, type: number }]
            output_features: [{ name: y, type: number }]
            model_type: trees

            """;
        await OmlAsync("dataset", "import", name, Days($"{name}-1.csv", 0, 200), "--time", "day");
        await TrainAsync($"{name}-1", config + folds);
        await OmlAsync("dataset", "append", name, Days($"{name}-2.csv", 200, 200));

        var second = await TrainAsync(
            $"{name}-2",
            config + $"start_from: {name}@1\nrows: new\nreplay: 0\nrefit: false"
        );
        var rollback = await OmlAsync(
            "task",
            "create",
            "evaluate",
            Write($"{name}-back.yaml", $"{{ model: {name}@1, against: {name}@2 }}"),
            "--follow",
            "--json"
        );
        var seen = await silo.Oml(
            "task",
            "create",
            "evaluate",
            Write($"{name}-seen.yaml", $"{{ model: {name}@2, dataset: {name}@1 }}"),
            "--follow"
        );

        Assert.Equal(
            320 - trainedFirst,
            second.Evaluations.Single(e => e.Split == "train").Examples
        );
        Assert.Equal(
            $"{name}@2",
            JsonSerializer
                .Deserialize<JsonElement>(Parse<WorkSnapshot>(rollback).Result!)
                .GetProperty("dataset")
                .GetString()
        );
        Assert.Contains("was trained on test rows", seen.Ended(2).Error);
    }

    private static T Parse<T>(OmlRun run) =>
        JsonSerializer.Deserialize<T>(run.Out, ContractsJson.Options)!;

    private async Task<OmlRun> OmlAsync(params string[] args) => (await silo.Oml(args)).Done();

    private async Task<TrainingRunSnapshot> TrainAsync(string id, string config)
    {
        await OmlAsync("train", Write($"{id}.yaml", config), "--follow", "--run-id", id);
        return Parse<TrainingRunSnapshot>(await OmlAsync("run", "show", id, "--json"));
    }

    private async Task<SearchState> SearchAsync(string id, string document, string? import = null)
    {
        if (import is not null)
            await OmlAsync("dataset", "import", id, import, "--validation", "0", "--test", "0");
        var work = Parse<WorkSnapshot>(
            await OmlAsync(
                "search",
                "create",
                Write($"{id}.yaml", document),
                "--search-id",
                id,
                "--json"
            )
        );
        return JsonSerializer.Deserialize<SearchState>(work.Result!, ContractsJson.Options)!;
    }

    private string Days(string file, int first, int count) =>
        Write(
            file,
            "day,x,y\n"
                + string.Concat(
                    Enumerable
                        .Range(first, count)
                        .Select(day =>
                            string.Create(
                                CultureInfo.InvariantCulture,
                                $"{new DateOnly(2024, 1, 1).AddDays(day):O},{day * 37 % 1009},{(day * 37 % 1009) + 0.5}\n"
                            )
                        )
                )
        );

    private string Write(string file, string text)
    {
        var path = silo.Scratch(file);
        File.WriteAllText(path, text);
        return path;
    }
}
