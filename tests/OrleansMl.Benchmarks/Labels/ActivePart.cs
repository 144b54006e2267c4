using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Search.Probes;
using OrleansMl.Data;
using OrleansMl.Labeling.Active;

namespace OrleansMl.Benchmarks.Labels;

/// <summary>
/// Simulates a person who answers with the true labels, and compares 200 actively chosen labels with 400 random ones on held-out rows.
/// <c>--data</c> holds <c>NAME.train.csv</c> and <c>NAME.test.csv</c>, directly or in a folder per split. An <c>active.tsv</c> there, with
/// the columns name and target, replaces the five tables.
/// </summary>
internal static class ActivePart
{
    private const int ActiveLabels = 200;
    private const int RandomLabels = 400;
    private const int BatchRows = 10;
    private const int RunsPerRound = 2;
    private const double RequiredFraction = 0.6;

    // The five largest classification tables of the tables benchmark.
    private static readonly (string Name, string Target)[] DefaultTables =
    [
        ("satellite", "classes"),
        ("spam", "type"),
        ("churn", "churn"),
        ("telco", "churn"),
        ("credit", "Status"),
    ];

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        const string Summary = "active: tables on which 200 labels reach 400 random ones";
        var tables = await ListTablesAsync(options.Data, cancellationToken);
        List<BenchRow> rows = [];
        var reached = 0;
        foreach (var (name, target) in tables)
        {
            var splits = FindSplits(options.Data, name);
            if (splits.Length == 0)
                return [BenchRow.Skipped(Summary, $"{options.Data} has no {name}.train.csv")];

            List<(Accuracies Own, Accuracies Trees)> runs = [];
            for (var seed = 0; seed < options.Scaled(options.Rounds * RunsPerRound); seed++)
            {
                var table = Table.Read(splits[seed % splits.Length], target, folder);
                runs.Add(
                    await SimulateAsync(
                        table,
                        options.IsSmokeTest ? 4 * BatchRows : ActiveLabels,
                        seed,
                        cancellationToken
                    )
                );
            }

            var own = Row($"active: {name}", [.. runs.Select(run => run.Own)]);
            reached += own.Ours >= own.Peer ? 1 : 0;
            rows.Add(own);
            rows.Add(Row($"active: {name}, oml train trees", [.. runs.Select(run => run.Trees)]));
        }

        var required = Math.Ceiling(RequiredFraction * tables.Length);
        return [.. rows, BenchRow.AtLeast(Summary, "tables", reached, required)];
    }

    private static async Task<(string Name, string Target)[]> ListTablesAsync(
        string data,
        CancellationToken cancellationToken
    )
    {
        var list = Path.Combine(data, "active.tsv");
        if (!File.Exists(list))
            return DefaultTables;

        var lines = await File.ReadAllLinesAsync(list, cancellationToken);
        return [.. TablesBench.Columns(lines, '\t').Select(row => (row["name"], row["target"]))];
    }

    private static string[] FindSplits(string data, string name) =>
        Directory.Exists(data)
            ?
            [
                .. Directory
                    .GetFiles(data, $"{name}.train.csv", SearchOption.AllDirectories)
                    .Order(StringComparer.Ordinal)
                    .Select(file => file[..^".train.csv".Length]),
            ]
            : [];

    private static async Task<(Accuracies Own, Accuracies Trees)> SimulateAsync(
        Table table,
        int labels,
        int seed,
        CancellationToken cancellationToken
    )
    {
        int[] shuffled = [.. Enumerable.Range(0, table.Pool)];
        new Random(seed).Shuffle(shuffled);

        List<int> open = [.. shuffled];
        List<int> active = [];
        while (active.Count < labels && open.Count > 0)
        {
            var selection = new ActiveSelection(
                table.Features,
                table.Label(active),
                table.Classes,
                (ulong)active.Count
            );
            var batch = selection.Choose(open, BatchRows);
            active.AddRange(batch);
            open.RemoveAll(batch.Contains);
        }

        int[] random = [.. shuffled.Take(RandomLabels)];
        int[] fewer = [.. shuffled.Take(ActiveLabels)];
        return (
            new Accuracies(table.Score(active), table.Score(random), table.Score(fewer)),
            new Accuracies(
                await table.ScoreTreesAsync(active, cancellationToken),
                await table.ScoreTreesAsync(random, cancellationToken),
                await table.ScoreTreesAsync(fewer, cancellationToken)
            )
        );
    }

    // Only the number of tables has a goal.
    private static BenchRow Row(string name, List<Accuracies> runs) =>
        new(
            name,
            "% (peer: 400 random)",
            100 * runs.Average(run => run.Active),
            100 * runs.Average(run => run.Random),
            null,
            "none",
            Met: true
        )
        {
            OursSpread = [100 * runs.Min(run => run.Active), 100 * runs.Max(run => run.Active)],
            Rounds = runs.Count,
            Note = string.Create(
                CultureInfo.InvariantCulture,
                $"200 random: {100 * runs.Average(run => run.FewerRandom):0.0}"
            ),
        };

    private sealed record Accuracies(double Active, double Random, double FewerRandom);

    /// <summary>A table whose first <paramref name="Pool"/> rows can be labeled, and whose others are the test rows.</summary>
    private sealed record Table(
        string[] Lines,
        string Target,
        int Pool,
        RowFeatures Features,
        int[] Labels
    )
    {
        public int Classes => Labels.Max() + 1;

        public static Table Read(string parts, string target, string folder)
        {
            var path = Path.Combine(folder, "table.csv");
            TablesBench.Join(parts, path);
            using var services = new ServiceCollection().AddOrleansMlData().BuildServiceProvider();
            using var table = services
                .GetRequiredService<ITableReader>()
                .Open(new TableRequest { File = new DatasetSourceFile("table.csv", path) });

            var inputs = table.Schema.Where(c => c.Name != target && c.Name != "part").ToList();
            var schema = inputs
                .Append(new() { Name = target, Kind = Contracts.Datasets.ColumnKind.Text })
                .ToList();
            var batches = table
                .Read(
                    [.. inputs.Select(c => new TableColumn(c.Name, c.Kind)), new(target, null)],
                    default
                )
                .Select(batch => new DatasetBatch(batch.Rows, new byte[batch.Rows], batch.Columns))
                .Select(batch => Core.Datasets.Export.BatchRows.Where(batch, schema, _ => true))
                .ToList();
            var columns = schema
                .Select((_, i) => ColumnBatch.Join([.. batches.Select(batch => batch.Columns[i])]))
                .ToList();

            var labels = columns[^1].Texts!;
            var classes = labels.Distinct().ToList();
            return new Table(
                File.ReadAllLines(path),
                target,
                File.ReadLines($"{parts}.train.csv").Count() - 1,
                RowFeaturizer.Build(inputs, columns, labels.Length),
                Array.ConvertAll(labels, classes.IndexOf)
            );
        }

        public LabeledRow[] Label(IEnumerable<int> rows) =>
            [.. rows.Select(row => new LabeledRow(row, Labels[row]))];

        public double Score(IEnumerable<int> rows)
        {
            var learner = new ActiveLearner(Features, Label(rows), Classes, seed: 0);
            return Enumerable
                .Range(Pool, Labels.Length - Pool)
                .Average(row =>
                    learner.Predict(row).Index().MaxBy(p => p.Item).Index == Labels[row] ? 1 : 0
                );
        }

        public async Task<double> ScoreTreesAsync(
            IEnumerable<int> rows,
            CancellationToken cancellationToken
        )
        {
            var outcome = await TablesBench.TrainAsync(
                "table",
                [Lines[0], .. rows.Select(row => Lines[row + 1]), .. Lines.Skip(Pool + 1)],
                Target,
                "all",
                "model_type: trees",
                cancellationToken
            );
            return outcome.Evaluations.Single(e => e.Split == "test").Metrics["accuracy"];
        }
    }
}
