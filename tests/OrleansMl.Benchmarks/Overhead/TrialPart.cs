using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>
/// Compares a search trial of boosted trees on a real silo with <c>lightgbm.cv</c> in Python, both on one thread. Trials run one at a
/// time, and each is timed from its submission to the submission of the next, which follows once the search has stored its score.
/// </summary>
internal static class TrialPart
{
    private const int Folds = 5;
    private const int Columns = 20;
    private const double Limit = 1.3;

    private static readonly TreeCase[] Cases =
    [
        new("2 classes, 31 leaves", Classes: 2, Leaves: 31, FeatureFraction: 1),
        new("regression, 31 leaves", Classes: 0, Leaves: 31, FeatureFraction: 1),
        new("10 classes, 8 leaves", Classes: 10, Leaves: 8, FeatureFraction: 0.5),
    ];

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var problem = await PythonPeer.FindProblemAsync(options, ["lightgbm"], cancellationToken);
        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            cancellationToken
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        var (rows, iterations) = (options.Scaled(1_000, min: 100), options.Scaled(100, min: 2));

        List<BenchRow> report = [];
        foreach (var trees in options.IsSmokeTest ? Cases[..1] : Cases)
        {
            var file = Path.Combine(silo.Folder, $"{trees.Dataset}.csv");
            await File.WriteAllLinesAsync(file, Generate(rows, trees.Classes), cancellationToken);
            await client.Datasets.ImportAsync(
                trees.Dataset,
                [file],
                new DatasetImportOptions
                {
                    Splits = new SplitPolicy { Kind = SplitKind.Given, Column = "part" },
                },
                cancellationToken: cancellationToken
            );

            // The first trial may have to start a worker, and is reported separately.
            var ours = await TimeTrialsAsync(
                client,
                trees.SearchOf(iterations, trials: options.Rounds + 2),
                cancellationToken
            );
            double[] peer = [];
            if (problem is null)
            {
                var result = await PythonPeer.RunAsync(
                    options,
                    "lightgbm_cv.py",
                    [file, trees.ParametersOf(iterations), $"{options.Rounds}"],
                    cancellationToken
                );
                peer = result.GetProperty("milliseconds").Deserialize<double[]>()!;
            }

            report.Add(
                BenchRow.Against(
                    $"A trial on {rows:N0} rows with {Folds} folds, {trees.Name}",
                    "ms",
                    ours[1..],
                    peer,
                    largerIsBetter: false,
                    problem ?? $"the search's first trial takes {ours[0]:N0} ms",
                    Limit
                )
            );
        }
        return report;
    }

    /// <summary>Runs a search, and returns the milliseconds of each trial but the last.</summary>
    private static async Task<double[]> TimeTrialsAsync(
        OrleansMlClient client,
        string document,
        CancellationToken cancellationToken
    )
    {
        var search = await client.Work.SubmitAsync(
            "search",
            document,
            cancellationToken: cancellationToken
        );
        search = await client
            .Work.WatchAsync(search.Id, cancellationToken)
            .LastAsync(cancellationToken);
        if (search.Phase is not WorkPhase.Succeeded)
            throw new InvalidOperationException($"The search failed: {search.Error}");

        List<DateTimeOffset> submitted = [];
        var state = JsonSerializer.Deserialize<SearchState>(search.Result!, ContractsJson.Options)!;
        foreach (var trial in state.Trials)
        {
            var id = $"{search.Id}.t{trial.Number}.{Folds}";
            var task = await client.Work.GetAsync(id, cancellationToken);
            if (trial.Folds != Folds || task.ReusedFromId is not null)
                throw new InvalidOperationException($"Expected trial '{id}' to train every fold.");
            submitted.Add(task.SubmittedAt);
        }
        return [.. submitted.Zip(submitted.Skip(1), (own, next) => (next - own).TotalMilliseconds)];
    }

    /// <summary>Returns CSV lines whose target depends on four of the columns, with noise.</summary>
    private static IEnumerable<string> Generate(int rows, int classes)
    {
        var random = new Random(1);
        yield return $"{string.Join(',', Enumerable.Range(0, Columns).Select(i => $"x{i}"))},y,part";
        for (var row = 0; row < rows; row++)
        {
            var x = Enumerable
                .Range(0, Columns)
                .Select(_ => Math.Round(random.NextDouble(), 4))
                .ToArray();
            var signal =
                (x[0] + (x[1] * x[2]) + Math.Abs(x[3] - 0.5) + (0.5 * random.NextDouble())) / 2.5;
            var y =
                classes == 0
                    ? signal
                    : Math.Floor(Math.Clamp((signal - 0.2) / 0.6, 0, 0.999) * classes);
            yield return $"{string.Join(',', x)},{y},train";
        }
    }

    /// <summary>One table and its settings. With 0 classes, the target is a number.</summary>
    private sealed record TreeCase(string Name, int Classes, int Leaves, double FeatureFraction)
    {
        public string Dataset => $"trial-{Classes}-{Leaves}";

        /// <summary>Two settings vary just enough that no trial reuses the result of another.</summary>
        public string SearchOf(int iterations, int trials) =>
            $$"""
                trials: {{trials}}
                parallel: 1
                halving: false
                ensemble: 1
                method: random
                training:
                  model: {{Dataset}}
                  dataset: {{Dataset}}
                  input_features: all
                  output_features: [{ name: y, type: {{(Classes == 0 ? "number" : "category")}} }]
                  cross_validation: {{Folds}}
                  model_type: trees
                  trees:
                    num_iterations: {{iterations}}
                    learning_rate: { from: 0.095, to: 0.105 }
                    num_leaves: {{Leaves}}
                    min_data_in_leaf: 20
                    max_bin: 255
                    feature_fraction: {{FeatureFraction}}
                    lambda_l2: { from: 0.95, to: 1.05 }
                """;

        public string ParametersOf(int iterations) =>
            JsonSerializer.Serialize(
                new Dictionary<string, object>
                {
                    ["objective"] = Classes switch
                    {
                        0 => "regression",
                        2 => "binary",
                        _ => "multiclass",
                    },
                    ["num_class"] = Classes > 2 ? Classes : 1,
                    ["num_iterations"] = iterations,
                    ["learning_rate"] = 0.1,
                    ["num_leaves"] = Leaves,
                    ["min_data_in_leaf"] = 20,
                    ["max_bin"] = 255,
                    ["feature_fraction"] = FeatureFraction,
                    ["lambda_l2"] = 1,
                }
            );
    }
}
