using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.VisualBasic.FileIO;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using static OrleansMl.Cases.Tests.Combinations.CombinationSession;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>The consumers that score the test split with version 1 of a kind's model.</summary>
internal static class ScoringConsumers
{
    /// <summary>Predicts JSON rows with any version. Every other consumer is compared with this one.</summary>
    public static async Task<Outcome> PredictRowsAsync(
        CombinationSession session,
        ModelKind kind,
        string version,
        params string[] more
    )
    {
        var run = await session.RunAsync([
            "predict",
            version,
            "--file",
            await session.WriteTestJsonAsync(kind),
            .. more,
        ]);
        var response = Read<PredictionResponse>(run.Json);
        return new Outcome(version)
        {
            Predictions = ValuesOf(
                kind,
                response.Predictions.Select(prediction => prediction.Outputs)
            ),
            Features = () => response.Features,
        };
    }

    public static Task<Outcome> JsonRowsAsync(CombinationSession session, ModelKind kind) =>
        PredictRowsAsync(session, kind, VersionOf(kind));

    public static Task<Outcome> ExplainAsync(CombinationSession session, ModelKind kind) =>
        PredictRowsAsync(session, kind, VersionOf(kind), "--explain", "occlusion");

    public static Task<Outcome> PredictFileAsync(CombinationSession session, ModelKind kind) =>
        ScoreFileAsync(session, kind, []);

    public static Task<Outcome> ExplainFileAsync(CombinationSession session, ModelKind kind) =>
        ScoreFileAsync(session, kind, ["--explain", "shapley-sampling", "--samples", "2"]);

    private static async Task<Outcome> ScoreFileAsync(
        CombinationSession session,
        ModelKind kind,
        string[] explanation
    )
    {
        var output = await session.WriteAsync("", "csv");
        var run = await session.RunAsync([
            "predict",
            VersionOf(kind),
            "--file",
            await session.WriteTestFileAsync(),
            "--output",
            output,
            .. explanation,
        ]);

        var lines = ReadLines(output).ToList();
        if (explanation.Length > 0)
            Assert.All(lines.Skip(1), cells => AssertContributionsAddUp(lines[0], cells));

        return new Outcome(VersionOf(kind))
        {
            Predictions =
            [
                .. kind.Targets.Select(target =>
                    lines.Skip(1).Select(cells => ReadCsv(target, lines[0], cells)).ToArray()
                ),
            ],
            Features = () => FeaturesOf(run.Json),
        };
    }

    private static IEnumerable<string[]> ReadLines(string path)
    {
        using var parser = new TextFieldParser(path) { Delimiters = [","] };
        while (parser.ReadFields() is { } cells)
            yield return cells;
    }

    private static void AssertContributionsAddUp(string[] header, string[] cells)
    {
        var explained = Sum("explained_value");
        Assert.Equal(
            explained,
            Sum("base_value") + Sum("contribution_"),
            1e-3 * Math.Max(1, Math.Abs(explained))
        );
        Assert.Contains(header, name => name.StartsWith("contribution_", StringComparison.Ordinal));

        // The cell of an image or an encoded text lists the contributions of its regions or words.
        double Sum(string prefix) =>
            header
                .Zip(cells)
                .Where(cell => cell.First.StartsWith(prefix, StringComparison.Ordinal))
                .SelectMany(cell => cell.Second.Trim('[', ']').Split(','))
                .Sum(number => double.Parse(number, CultureInfo.InvariantCulture));
    }

    public static async Task<Outcome> BatchAsync(CombinationSession session, ModelKind kind)
    {
        var job =
            $"{{ model: {VersionOf(kind)}, dataset: mix@1, split: test, output: {kind.Model}-scored }}";
        var run = await session.RunAsync(
            "job",
            "create",
            await session.WriteAsync(job, "yaml"),
            "--follow"
        );

        var scored = Read<DatasetPreview>(
            (
                await session.RunAsync("dataset", "rows", $"{kind.Model}-scored", "--limit", "100")
            ).Json
        );
        return new Outcome(VersionOf(kind))
        {
            Predictions = ValuesOf(kind, scored.Rows.Select(row => row.Values)),
            Features = () =>
                run.Json.TryGetProperty("notes", out var notes) ? FeaturesOf(notes) : null,
        };
    }

    public static async Task<Outcome> EvaluateFileAsync(
        CombinationSession session,
        ModelKind kind
    ) => await EvaluateAsync(session, kind, await session.WriteTestFileAsync());

    public static Task<Outcome> EvaluateDatasetAsync(CombinationSession session, ModelKind kind) =>
        EvaluateAsync(session, kind, "--dataset", "mix@1");

    public static Task<Outcome> EvaluateSyncedAsync(CombinationSession session, ModelKind kind) =>
        EvaluateAsync(session, kind, "--dataset", SyncedTable.Name);

    public static Task<Outcome> EvaluateCheckAsync(CombinationSession session, ModelKind kind) =>
        EvaluateAsync(session, kind, "--dataset", "mix@1", "--check");

    public static Task<Outcome> EvaluateTaskAsync(CombinationSession session, ModelKind kind) =>
        EvaluateTaskAsync(session, kind, VersionOf(kind));

    public static async Task<Outcome> EvaluateTaskAsync(
        CombinationSession session,
        ModelKind kind,
        string version
    ) =>
        OutcomeOf(
            kind,
            await SubmitAsync(session, "evaluate", $"{{ model: {version}, dataset: mix@1 }}")
        ) with
        {
            Version = version,
        };

    // Without a dataset it scores the training's own rows, which for a model with features are already joined.
    public static async Task<Outcome> PromoteTaskAsync(CombinationSession session, ModelKind kind)
    {
        var dataset = kind is { IsImported: true, Converted: null } ? ", dataset: mix@1" : "";
        var result = await SubmitAsync(
            session,
            "promote",
            $"{{ model: {VersionOf(kind)}, alias: next{dataset} }}"
        );
        return OutcomeOf(kind, result.GetProperty("comparison"));
    }

    // The command fails if any section does.
    public static async Task<Outcome> ReportAsync(CombinationSession session, ModelKind kind)
    {
        List<double> metrics = [];
        foreach (var target in kind.Targets)
        {
            var run = await session.RunAsync(
                "model",
                "report",
                VersionOf(kind),
                "--data",
                "mix@1",
                "--split",
                "test",
                "--label",
                target.Name
            );
            metrics.Add(
                Read<ModelReport>(run.Json).GetMetrics()[$"performance.{target.Metric}"].Value
            );
        }
        return new Outcome(VersionOf(kind)) { Metrics = metrics };
    }

    public static async Task<Outcome> MonitorAsync(CombinationSession session, ModelKind kind)
    {
        using var set = await session.Http.PutAsJsonAsync(
            $"/api/v1/models/{kind.Model}/serving",
            new { policy = new { watch = new { } } },
            Token
        );
        set.EnsureSuccessStatusCode();
        await JsonRowsAsync(session, kind);

        // Silos report their counts every few seconds.
        for (var attempt = 0; attempt < 600; attempt++)
        {
            var watch = Read<WatchSnapshot>(
                (await session.RunAsync("model", "monitoring", kind.Model)).Json
            );
            if (
                watch.Versions.FirstOrDefault(version => version.Version == 1)?.Total is { } total
                && total.Rows == session.Tables.Test.Count
            )
                return new Outcome(VersionOf(kind))
                {
                    Means =
                    [
                        .. kind.Targets.Select(target =>
                            total
                                .Features.Single(feature =>
                                    feature.Output && feature.Name == target.Tensor
                                )
                                .Mean!.Value
                        ),
                    ],
                };
            await Task.Delay(TimeSpan.FromMilliseconds(250), TimeProvider.System, Token);
        }
        throw new TimeoutException("Monitoring did not count the rows.");
    }

    private static string VersionOf(ModelKind kind) => $"{kind.Model}@1";

    private static async Task<Outcome> EvaluateAsync(
        CombinationSession session,
        ModelKind kind,
        params string[] source
    )
    {
        List<JsonElement> reports = [];
        foreach (var target in kind.Targets)
            reports.Add(
                (
                    await session.RunAsync([
                        "model",
                        "evaluate",
                        VersionOf(kind),
                        .. source,
                        "--target",
                        target.Name,
                    ])
                ).Json
            );

        return new Outcome(VersionOf(kind))
        {
            Metrics =
            [
                .. kind.Targets.Zip(reports, (target, report) =>
                    report.GetProperty("metrics").GetProperty(target.Metric).GetDouble()
                ),
            ],
            Features = () => FeaturesOf(reports[0]),
        };
    }

    private static async Task<JsonElement> SubmitAsync(
        CombinationSession session,
        string task,
        string document
    ) =>
        (
            await session.RunAsync(
                "task",
                "create",
                task,
                await session.WriteAsync(document, "yaml"),
                "--follow"
            )
        ).Json.GetProperty("result");

    private static Outcome OutcomeOf(ModelKind kind, JsonElement json)
    {
        var comparison = Read<ModelComparison>(json);
        return new Outcome(VersionOf(kind))
        {
            Metrics =
            [
                .. kind.Targets.Select(target =>
                    comparison
                        .Slices.Single(slice => (slice.Output ?? target.Name) == target.Name)
                        .Metrics[target.IsBinary ? "logLoss" : "meanAbsoluteError"]
                ),
            ],
            Features = () => comparison.Features,
        };
    }

    private static double ReadCsv(Target target, string[] header, string[] cells)
    {
        var value = JsonSerializer.Deserialize<double>(
            Cell(target.IsBinary ? $"{target.Name}_probability" : target.Name)
        );
        // The file has the probability of the predicted class.
        return target.HasTwoProbabilities && Cell(target.Name) == "0" ? 1 - value : value;

        string Cell(string name) => cells[Array.IndexOf(header, $"predicted_{name}")];
    }

    private static double Last(JsonElement value) =>
        (
            value.ValueKind == JsonValueKind.Array ? value.EnumerateArray().Last() : value
        ).GetDouble();

    private static FeatureJoinSummary? FeaturesOf(JsonElement owner) =>
        owner.TryGetProperty("features", out var features)
            ? Read<FeatureJoinSummary>(features)
            : null;

    public static List<double[]> ValuesOf(
        ModelKind kind,
        IEnumerable<IReadOnlyDictionary<string, JsonElement>> rows
    ) => [.. kind.Targets.Select(target => rows.Select(row => Last(row[target.Tensor])).ToArray())];
}
