using System.Text.Json;

namespace OrleansMl.Cases.Tests.Training;

/// <summary>Leakage warnings reach every surface, and promotion rules can test them.</summary>
public sealed class LeakageWarningTests(CasesSilo silo)
{
    private const string Rule = "warnings.target_leakage == 0";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Auto_names_the_input_that_gives_the_target_away()
    {
        await DoAsync(
            "dataset",
            "import",
            "leak-auto",
            CasesSilo.File("projects/04-leak-not-told/t.csv")
        );

        var auto = await DoAsync(
            "auto",
            "leak-auto",
            "--target",
            "complained",
            "--model",
            "leak-auto",
            "--budget",
            "15s"
        );

        Assert.Matches(@"WARNING \(target_leakage\): .*'refund'.*--except", auto);
        Assert.DoesNotMatch("WARNING.*'age'", auto);
    }

    [Fact]
    public async Task A_leak_is_shown_everywhere_and_rules_keep_its_version_from_the_alias()
    {
        await DoAsync(
            "dataset",
            "import",
            "leak-edge",
            CasesSilo.File("edges/leak.csv"),
            "--validation",
            "0",
            "--test",
            "0"
        );
        var config = (
            await File.ReadAllTextAsync(CasesSilo.File("edges/leak.yaml"), Token)
        ).Replace(": leak\n", ": leak-edge\n", StringComparison.Ordinal);
        var promotion = $"promotion: {{ when: ['{Rule}'] }}\n";

        var trained = await DoAsync(
            "train",
            Write("leak-edge.yaml", config + promotion),
            "--run-id",
            "leak-edge",
            "--follow"
        );

        Assert.Contains("champion not moved", trained);
        string[] surfaces =
        [
            trained,
            await DoAsync("run", "show", "leak-edge"),
            await DoAsync("model", "show", "leak-edge"),
            await DoAsync("model", "show", "leak-edge@1"),
            await silo.Http.GetStringAsync("console/runs/leak-edge", Token),
            await silo.Http.GetStringAsync("console/models/leak-edge/versions/1", Token),
        ];
        Assert.All(surfaces, text =>
            Assert.Matches(@"(?i)warning \(target_leakage\).*refund", text)
        );
        Assert.Contains("warnings.target_leakage 1 (refund)", await PromoteAsync(Rule));
        Assert.DoesNotContain(
            "champion",
            (await silo.Oml("model", "show", "leak-edge", "--json"))
                .Json.GetProperty("aliases")
                .ToString()
        );

        var misspelled = await silo.Oml(
            "flow",
            "check",
            Write(
                "leak-flow.yaml",
                "steps: { p: { do: promote, with: { model: m, when: ['warnings.target_leak == 0'] } } }"
            )
        );
        Assert.Contains("'target_leak' is not a warning code", misspelled.Error);

        var fixedConfig = config.Replace(
            "input_features: all",
            "input_features: { except: [refund] }",
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            "target_leakage",
            await DoAsync("train", Write("leak-edge.yaml", fixedConfig), "--follow")
        );
        await PromoteAsync(Rule);
        Assert.Equal(
            2,
            (await silo.Oml("model", "show", "leak-edge", "--json"))
                .Json.GetProperty("aliases")
                .GetProperty("champion")
                .GetInt32()
        );

        Task<string> PromoteAsync(string rule) =>
            DoAsync(
                "task",
                "create",
                "promote",
                Write("leak-promote.yaml", $"{{ model: leak-edge, if: any, when: ['{rule}'] }}"),
                "--follow"
            );
    }

    [Fact]
    public async Task The_flow_of_a_run_keeps_its_rule_on_warnings()
    {
        var lines = await File.ReadAllLinesAsync(
            CasesSilo.File("projects/04-leak-not-told/t.csv"),
            Token
        );
        await TrainAsync(
            "leak-flow",
            ["age,refund,y", .. lines.Skip(1)],
            $"promotion: {{ when: ['{Rule}'] }}"
        );

        await DoAsync("flow", "from-run", "leak-flow", "leak-flow");
        var run = (await silo.Oml("flow", "run", "leak-flow")).Out;

        Assert.Contains("warnings.target_leakage 1 (refund)", run);
    }

    [Fact]
    public async Task Trees_that_memorize_random_labels_are_reported_as_overfitting()
    {
        var random = new Random(4);
        var lines = Enumerable
            .Range(0, 1_500)
            .Select(_ =>
                $"{random.NextDouble()},{random.NextDouble()},{random.NextDouble()},{random.Next(2)}"
            );

        var warnings = await TrainAsync(
            "leak-overfit",
            ["a,b,c,y", .. lines],
            "model_type: trees\ntrees: { min_data_in_leaf: 2, num_leaves: 100 }"
        );

        Assert.Equal(
            [("overfitting", "y")],
            warnings.Select(warning => (warning.Code, warning.Column))
        );
    }

    [Fact]
    public async Task Random_labels_score_no_better_than_chance_through_a_window_over_their_own_table()
    {
        await DoAsync(
            "dataset",
            "import",
            "leak-c5",
            CasesSilo.File("projects/05-window-counts-own-row/t.csv")
        );
        await DoAsync("feature-view", "create", "leak-c5", await RenamedAsync("view.yaml"));

        var run = (await silo.Oml("train", await RenamedAsync("train.yaml"), "--follow", "--json"))
            .Done()
            .Json;

        Assert.Empty(run.GetProperty("warnings").EnumerateArray());
        Assert.InRange(
            run.GetProperty("evaluations")[0]
                .GetProperty("metrics")
                .GetProperty("roc_auc")
                .GetDouble(),
            0.4,
            0.65
        );

        async Task<string> RenamedAsync(string file)
        {
            var text = await File.ReadAllTextAsync(
                CasesSilo.File($"projects/05-window-counts-own-row/{file}"),
                Token
            );
            return Write(
                $"leak-c5-{file}",
                text.Replace("c5", "leak-c5", StringComparison.Ordinal)
            );
        }
    }

    [Theory]
    [InlineData(150)]
    [InlineData(4)]
    public async Task A_window_that_contains_the_own_label_is_named_and_a_lagged_one_is_not(
        int cards
    )
    {
        // The feature view reads a table of its own, in which the label has another name, once at the row's time and once an hour later.
        var random = new Random(5);
        var start = new DateTime(2024, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        var rows = Enumerable
            .Range(0, 1_200)
            .Select(i =>
                (Card: $"c{random.Next(cards)}", At: start.AddHours(2 * i), Fraud: random.Next(2))
            )
            .ToList();
        var name = $"leak-window-{cards}";
        foreach (var (view, delay) in new[] { ("own", 0), ("lagged", 1) })
        {
            var table = Write(
                $"{name}-{view}.csv",
                string.Join(
                    '\n',
                    [
                        "card,decided,chargeback",
                        .. rows.Select(row => $"{row.Card},{row.At.AddHours(delay):s},{row.Fraud}"),
                    ]
                )
            );
            await DoAsync("dataset", "import", $"{name}-{view}", table);
            var definition =
                $"{{ dataset: {name}-{view}, keys: [card], time: decided, features: [{{ name: {view}, value: chargeback, aggregation: mean, window: 30d }}] }}";
            await DoAsync(
                "feature-view",
                "create",
                $"{name}-{view}",
                Write($"{name}-{view}.yaml", definition)
            );
        }

        var warnings = await TrainAsync(
            name,
            ["card,at,y", .. rows.Select(row => $"{row.Card},{row.At:s},{row.Fraud}")],
            $"time: at\nfeatures: [{name}-own, {name}-lagged]"
        );

        var warning = Assert.Single(warnings, warning => warning.Code == "target_leakage");
        Assert.Equal("own", warning.Column);
        Assert.Contains("gap", warning.Message);
    }

    private async Task<List<Warning>> TrainAsync(
        string name,
        IEnumerable<string> lines,
        string more
    )
    {
        await DoAsync("dataset", "import", name, Write($"{name}.csv", string.Join('\n', lines)));
        var config =
            $"model: {name}\ndataset: {name}\ninput_features: all\noutput_features: [{{ name: y, type: binary }}]\n{more}";
        var run = (
            await silo.Oml(
                "train",
                Write($"{name}.yaml", config),
                "--run-id",
                name,
                "--follow",
                "--json"
            )
        )
            .Done()
            .Json;
        return run.GetProperty("warnings").Deserialize<List<Warning>>(JsonSerializerOptions.Web)!;
    }

    private async Task<string> DoAsync(params string[] args) => (await silo.Oml(args)).Done().Out;

    private string Write(string name, string text)
    {
        var path = silo.Scratch(name);
        File.WriteAllText(path, text);
        return path;
    }

    private sealed record Warning(string Code, string? Column, string Message);
}
