using System.Globalization;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Training;

/// <summary>Metrics, baselines, confidence intervals and decision thresholds of a target with a rare class.</summary>
public sealed class ImbalancedTargetTests(CasesSilo silo)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_good_ranking_of_a_rare_class_beats_a_baseline_that_is_scored_on_the_evaluated_rows()
    {
        const string Case = "projects/07-good-ranking-told-as-useless/";
        (await silo.Oml("dataset", "import", "c7", CasesSilo.File(Case + "t.csv"))).Done();

        var trained = (
            await silo.Oml("train", CasesSilo.File(Case + "train.yaml"), "--follow")
        ).Done();
        var evaluated = await silo.Oml(
            "model",
            "evaluate",
            "c7",
            CasesSilo.File("projects/08-baseline-of-other-rows/new.csv"),
            "--json"
        );

        Assert.Contains("The classes of 'y' are imbalanced: 'true' is ", trained.Out);
        Assert.DoesNotContain("always predicts", trained.Out);
        Assert.Matches(@"\npr_auc +0\.\d+ +0\.\d+ \[0\.\d+, 0\.\d+\]", trained.Out);
        var baseline = evaluated.Done().Json.GetProperty("baseline");
        Assert.Equal(0.25, baseline.GetProperty("accuracy").GetDouble());
        Assert.Equal(0.75, baseline.GetProperty("pr_auc").GetDouble());
    }

    [Theory]
    [InlineData("linear", "bad", "binary", "f1", "trainer: { optimizer: { type: newton } }")]
    [InlineData(
        "network",
        "risk",
        "category",
        "0.2",
        "trainer: { epochs: 5, optimizer: { type: adam, learning_rate: 0.02 } }"
    )]
    [InlineData(
        "trees",
        "risk",
        "category",
        "{ recall: 0.8 }",
        "model_type: trees, trees: { num_iterations: 30 }"
    )]
    [InlineData(
        "ensemble",
        "risk",
        "category",
        "{ false_negative_cost: 6 }",
        "model_type: ensemble, cross_validation: 3, members: [{ model_type: trees, trees: { num_iterations: 20 } }, { trainer: { optimizer: { type: newton } } }]"
    )]
    public async Task Every_consumer_applies_the_threshold_and_reports_the_same_scores(
        string kind,
        string target,
        string type,
        string threshold,
        string model
    )
    {
        var name = $"threshold-{kind}";
        var table = await WriteAsync($"{name}.csv", Loans());
        (await silo.Oml("dataset", "import", name, table, "--group", "customer")).Done();
        var config = await WriteAsync(
            $"{name}.yaml",
            $"{{ model: {name}, dataset: {name}, input_features: [{{ name: debt, type: number }}], output_features: [{{ name: {target}, type: {type}, threshold: {threshold} }}], {model} }}"
        );

        var run = (await silo.Oml("train", config, "--follow", "--json")).Done();
        var test = run.Json.GetProperty("evaluations").EnumerateArray().Last();
        var stored = (
            await silo.Http.GetFromJsonAsync<JsonElement>($"api/v1/models/{name}/versions/1", Token)
        )
            .GetProperty("signature")
            .GetProperty("outputs")[0]
            .GetProperty("threshold");
        var evaluated = (
            await silo.Oml("model", "evaluate", name, "--dataset", name, "--check", "--json")
        )
            .Done()
            .Json;
        var comparison = await WriteAsync($"{name}-compare.yaml", $"model: {name}@1");
        var compared = (
            await silo.Oml("task", "create", "evaluate", comparison, "--follow", "--json")
        )
            .Done()
            .Json.GetProperty("result")
            .GetProperty("slices")[0];

        var value = stored.GetProperty("value").GetSingle();
        Assert.InRange(value, 0.02, 0.45);
        Assert.Equal(kind == "ensemble", run.Out.Contains("are means over the folds"));
        Assert.Contains("groups", test.GetProperty("intervalMethod").GetString());
        Assert.Equal(
            test.GetProperty("intervalMethod").GetString(),
            evaluated.GetProperty("intervalMethod").GetString()
        );
        Assert.Equal(
            Number(test, "confidenceIntervals", "pr_auc", "low"),
            Number(evaluated, "confidenceIntervals", "pr_auc", "low"),
            0.002
        );
        foreach (
            var (ours, theirs) in new[]
            {
                ("precision", "precision"),
                ("recall", "recall"),
                ("pr_auc", "prAuc"),
            }
        )
            Assert.Equal(Number(test, "metrics", ours), Number(compared, "metrics", theirs), 0.002);
        Assert.Equal(
            Number(test, "baseline", "log_loss"),
            Number(compared, "baseline", "logLoss"),
            6
        );
        await AssertFileFollowsAsync(
            name,
            table,
            stored.GetProperty("positiveClass").GetString()!,
            value
        );
    }

    [Fact]
    public async Task A_search_tunes_a_threshold_states_intervals_and_warns_about_an_unreachable_target()
    {
        // The input says nothing about the class, so no threshold is more precise than the frequency of the class.
        var table = await WriteAsync(
            "threshold-auto.csv",
            string.Join(
                '\n',
                Enumerable
                    .Range(0, 400)
                    .Select(row => $"{row % 2},{(row % 5 == 0 ? "Bad" : "Good")}")
                    .Prepend("branch,risk")
            )
        );

        (
            await silo.Oml(
                "dataset",
                "import",
                "threshold-auto",
                table,
                "--validation",
                "0",
                "--test",
                "0"
            )
        ).Done();
        var file = await WriteAsync(
            "threshold-search.yaml",
            "{ dataset: threshold-auto, targets: [risk], threshold: { precision: 0.9 }, optimize: [pr_auc], trials: 1 }"
        );

        var search = (await silo.Oml("search", "create", file)).Done();
        var misspelled = await silo.Oml(
            "auto",
            "threshold-auto",
            "--target",
            "risk",
            "--threshold",
            "recal=0.9"
        );

        Assert.Contains(
            "No threshold of 'risk' reaches precision ≥ 0.9",
            search.Out + search.Error
        );
        Assert.Contains(
            "95% confidence intervals, which allow for the overlap of folds",
            search.Out
        );
        Assert.Matches(
            @"scored on \d+ of \d+ cross-validation folds \([\d,]+ rows\)\. These rows were also used to select",
            search.Out
        );
        Assert.Contains("did you mean 'recall'", misspelled.Error);
    }

    private static double Number(JsonElement json, params string[] path) =>
        path.Aggregate(json, (element, name) => element.GetProperty(name)).GetDouble();

    private static string Loans()
    {
        var random = new Random(5);
        var text = new StringBuilder("customer,debt,bad,risk\n");
        for (var row = 0; row < 3_000; row++)
        {
            var debt = random.NextDouble() * 6;
            var isBad = random.NextDouble() < 1 / (1 + Math.Exp(5.5 - debt));
            text.Append(
                CultureInfo.InvariantCulture,
                $"c{row / 5},{debt:0.000},{(isBad ? 1 : 0)},{(isBad ? "Bad" : "Good")}\n"
            );
        }
        return text.ToString();
    }

    /// <summary>A binary output's column has the probability of true, and a category's that of the predicted class.</summary>
    private async Task AssertFileFollowsAsync(
        string model,
        string table,
        string positive,
        float threshold
    )
    {
        var output = silo.Scratch($"{model}-predicted.csv");
        (await silo.Oml("predict", model, "--file", table, "--output", output)).Done();

        var rows = (await File.ReadAllLinesAsync(output, Token))
            .Skip(1)
            .Select(line => line.Split(','))
            .Select(cells =>
                (
                    IsPositive: cells[4] == positive,
                    Shown: float.Parse(cells[5], CultureInfo.InvariantCulture)
                )
            )
            .Select(row =>
                (
                    row.IsPositive,
                    Probability: row.IsPositive || positive == "true" ? row.Shown : 1 - row.Shown
                )
            )
            .ToList();
        Assert.Contains(rows, row => row is { IsPositive: true, Probability: < 0.5f });
        Assert.All(rows, row => Assert.Equal(row.Probability > threshold, row.IsPositive));
    }

    private async Task<string> WriteAsync(string name, string text)
    {
        var file = silo.Scratch(name);
        await File.WriteAllTextAsync(file, text, Token);
        return file;
    }
}
