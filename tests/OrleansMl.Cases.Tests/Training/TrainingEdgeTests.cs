using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace OrleansMl.Cases.Tests.Training;

/// <summary>The training cases of Cases/edges.</summary>
public sealed partial class TrainingEdgeTests(CasesSilo silo)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_warm_start_matches_reordered_columns_without_Latin_letters()
    {
        await ImportAsync("ru", "ru.csv");
        (await TrainAsync("ru.yaml")).Done();
        await ImportAsync("ru", "ru-turned.csv");

        (await TrainAsync("ru-on.yaml")).Done();
        var response = await PredictAsync("edge-ru", "вес=9", "длина=1");

        Assert.Equal(2, response.GetProperty("version").GetInt32());
        Assert.InRange(Output(response, "price").GetDouble(), 84, 98);
    }

    [Fact]
    public async Task A_warm_start_says_if_its_start_version_was_trained_on_the_validation_rows()
    {
        await ImportAsync("seen", "ru.csv");
        await TrainWithAsync("cross_validation: 2");

        var fromCrossValidated = await TrainWithAsync("start_from: edge-seen@1");
        var fromItsChild = await TrainWithAsync("start_from: edge-seen@2");
        await TrainWithAsync("");
        var fromPlain = await TrainWithAsync("start_from: edge-seen@4");

        Assert.Contains("also trained on the validation rows of edge-seen@1", fromCrossValidated);
        Assert.Contains("also trained on the validation rows of edge-seen@1", fromItsChild);
        Assert.DoesNotContain("validation rows of", fromPlain);

        async Task<string> TrainWithAsync(string setting)
        {
            var path = silo.Scratch("edge-seen.yaml");
            await File.WriteAllTextAsync(
                path,
                $"model: edge-seen\ndataset: edge-seen\ninput_features: all\noutput_features: [{{ name: price, column: цена, type: number }}]\nmodel_type: trees\ntrees: {{ num_iterations: 5 }}\n{setting}",
                Cancel
            );
            var run = (await silo.Oml("train", path, "--follow", "--json")).Done();
            return run.Json.GetProperty("notes").ToString();
        }
    }

    [Fact]
    public async Task An_ensemble_accepts_columns_named_like_graph_nodes_and_rejects_a_warm_start()
    {
        string[] columns =
        [
            .. from name in (string[])["constant", "sub", "concat"]
            from i in Enumerable.Range(0, 4)
            select $"{name}_{i}",
        ];
        var random = new Random(1);
        var rows = Enumerable
            .Range(0, 100)
            .Select(_ => string.Join(',', columns.Append("y").Select(_ => random.Next(50))));
        var table = silo.Scratch("edge-nodes.csv");
        await File.WriteAllLinesAsync(table, [$"{string.Join(',', columns)},y", .. rows], Cancel);
        (await silo.Oml("dataset", "import", "edge-nodes", table)).Done();

        var ensemble = await TrainWithAsync(
            "model_type: ensemble, members: [{ combiner: { type: kernel, centers: 20 } }, { combiner: { hidden: [] } }]"
        );
        var warmStart = await TrainWithAsync("start_from: edge-nodes@1");

        Assert.Single(ensemble.Done().Json.GetProperty("notes").EnumerateArray(), note =>
            $"{note}".Contains("a kernel model compares", StringComparison.Ordinal)
        );
        Assert.Contains("edge-nodes@1 is an ensemble", warmStart.Error);

        async Task<OmlRun> TrainWithAsync(string setting)
        {
            var path = silo.Scratch("edge-nodes.yaml");
            await File.WriteAllTextAsync(
                path,
                $"{{ model: edge-nodes, dataset: edge-nodes, input_features: all, output_features: [{{ name: y, type: number }}], {setting} }}",
                Cancel
            );
            return await silo.Oml("train", path, "--follow", "--json");
        }
    }

    [Fact]
    public async Task Columns_that_normalize_alike_can_be_sent_by_their_names()
    {
        await ImportAsync("pct", "pct.csv");
        (await TrainAsync("pct.yaml")).Done();

        using var response = await silo.Http.PostAsJsonAsync(
            "/api/v1/models/edge-pct/predict",
            new
            {
                instances = new[]
                {
                    new Dictionary<string, int> { ["margin %"] = 9, ["margin"] = 1 },
                },
            },
            Cancel
        );

        var body = await response
            .EnsureSuccessStatusCode()
            .Content.ReadFromJsonAsync<JsonElement>(Cancel);
        Assert.Equal(91, Output(body, "y").GetDouble(), 0.5);
    }

    [Fact]
    public async Task A_new_class_is_learned_from_new_rows()
    {
        await ImportAsync("cls", "cls.csv");
        (await TrainAsync("cls.yaml")).Done();
        (await silo.Oml("dataset", "append", "edge-cls", Edge("cls-more.csv"))).Done();

        (await TrainAsync("cls-on.yaml")).Done();

        foreach (var (x, kind) in new[] { (8, "a"), (4, "z"), (0, "m") })
            Assert.Equal(
                kind,
                Output(await PredictAsync("edge-cls@2", $"x={x}"), "kind").GetString()
            );
    }

    [Fact]
    public async Task Quantiles_do_not_cross_and_their_columns_are_named_after_the_outputs()
    {
        await ImportAsync("q", "q.csv");
        (await TrainAsync("q.yaml")).Done();

        var lines = (await silo.Oml("predict", "edge-q", "--file", Edge("q-new.csv")))
            .Done()
            .Out.Split("\r\n")[..^1];
        var high = await silo.Oml(
            "model",
            "evaluate",
            "edge-q",
            Edge("q.csv"),
            "--target",
            "hi",
            "--json"
        );

        Assert.Equal("x,z,predicted_lo,predicted_hi,note", lines[0]);
        Assert.Equal(301, lines.Length);
        Assert.All(lines[1..].Select(line => line.Split(',')), cells =>
            Assert.True(Number(cells[2]) <= Number(cells[3]))
        );
        Assert.Equal("hi", high.Done().Json.GetProperty("output").GetString());
    }

    [Fact]
    public async Task A_large_target_keeps_its_digits()
    {
        await ImportAsync("meter", "meter.csv");
        (await TrainAsync("meter.yaml")).Done();

        var file = await silo.Oml("predict", "edge-meter", "--file", Edge("meter.csv"));
        var evaluation = await silo.Oml(
            "model",
            "evaluate",
            "edge-meter",
            Edge("meter.csv"),
            "--json"
        );

        foreach (var hours in new[] { 10, 50 })
            Assert.Equal(
                1_700_000_000 + hours,
                Output(await PredictAsync("edge-meter", $"hours={hours}"), "reading").GetDouble(),
                0.01
            );
        Assert.Equal(1_700_000_010, Number(file.Done().Out.Split("\r\n")[11].Split(',')[2]), 0.01);
        Assert.InRange(
            evaluation.Done().Json.GetProperty("metrics").GetProperty("rmse").GetDouble(),
            1e-9,
            0.01
        );
    }

    [Fact]
    public async Task Trees_take_a_new_column_and_forbidden_constraints_are_rejected()
    {
        await ImportAsync("w", "wide.csv");
        Assert.DoesNotContain("network:", (await TrainAsync("wide.yaml", "--check")).Done().Out);
        (await TrainAsync("wide.yaml")).Done();

        var grown = await TrainAsync("wide-new-column.yaml");
        var category = await TrainAsync("wide-monotone-category.yaml");
        var quantile = await TrainAsync("wide-monotone-quantile.yaml", "--check");

        Assert.Contains("edge-w@2", grown.Done().Out);
        Assert.Contains("trees.monotone_constraints: 'cat' is a category", category.Error);
        Assert.Contains(
            "does not support monotone constraints with the quantile loss",
            quantile.Error
        );
    }

    private static string Edge(string file) => CasesSilo.File($"edges/{file}");

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static JsonElement Output(JsonElement response, string name) =>
        response.GetProperty("predictions")[0].GetProperty("outputs").GetProperty(name);

    private async Task ImportAsync(string name, string file) =>
        (await silo.Oml("dataset", "import", $"edge-{name}", Edge(file))).Done();

    private async Task<JsonElement> PredictAsync(string model, params string[] cells) =>
        (await silo.Oml(["predict", model, "--json", "--row", .. cells])).Done().Json;

    /// <summary>Trains a case's configuration, with names that no other test on the silo uses.</summary>
    private async Task<OmlRun> TrainAsync(string file, string option = "--follow")
    {
        var path = silo.Scratch($"edge-{file}");
        var yaml = await File.ReadAllTextAsync(Edge(file), Cancel);
        await File.WriteAllTextAsync(path, NameKeys().Replace(yaml, "$0edge-"), Cancel);
        return await silo.Oml("train", path, option);
    }

    [GeneratedRegex(
        "^(?:model|dataset|start_from): ",
        RegexOptions.Multiline,
        matchTimeoutMilliseconds: 1_000
    )]
    private static partial Regex NameKeys();
}
