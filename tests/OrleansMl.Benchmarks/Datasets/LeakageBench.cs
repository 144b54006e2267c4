using System.Globalization;
using Microsoft.VisualBasic.FileIO;
using OrleansMl.Benchmarks.Training;
using OrleansMl.Contracts.Training;
using OrleansMl.TestSupport.Datasets;

namespace OrleansMl.Benchmarks.Datasets;

/// <summary>
/// Measures the leakage warnings on real tables: they must stay silent on the untouched tables and name what was planted. The data is
/// laid out as for <see cref="TablesBench"/>.
/// </summary>
internal static class LeakageBench
{
    private const string ShortTraining = "model_type: trees\ntrees: { num_iterations: 2 }";
    private const int MinDetectedKinds = 10;

    private static readonly string[] DefaultModels = ["", "model_type: trees"];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var list = Path.Combine(options.Data, "tables.tsv");
        if (!File.Exists(list))
            return BenchReport.Skipped(
                "tables",
                $"there is no {list}; name its folder with --data"
            );

        var tables = TablesBench.Columns(
            await File.ReadAllLinesAsync(list, cancellationToken),
            '\t'
        );
        List<BenchRow> rows = [];
        List<(string Kind, bool IsDetected)> planted = [];
        foreach (var folder in TablesBench.Seeds(options))
        {
            var alarms = 0;
            foreach (var table in tables)
            {
                var subject = new Table(
                    folder,
                    table["name"],
                    table["target"],
                    table["kind"] == "number",
                    cancellationToken
                );
                alarms += await WarnsUntouchedAsync(subject) ? 1 : 0;
                foreach (var leak in await PlantAsync(subject))
                {
                    planted.Add(leak);
                    if (!leak.IsDetected)
                        await Console.Error.WriteLineAsync(
                            $"missed, {subject}: {leak.Kind}",
                            CancellationToken.None
                        );
                }
            }
            rows.Add(
                new BenchRow(
                    $"false alarms, split {Path.GetFileName(folder)}",
                    $"of {tables.Count} untouched tables",
                    alarms,
                    null,
                    null,
                    "≤ 1",
                    alarms <= 1
                )
            );
        }

        var kinds = planted.GroupBy(leak => leak.Kind, leak => leak.IsDetected).ToList();
        rows.AddRange(
            kinds.Select(kind => new BenchRow(
                kind.Key,
                $"detected of {kind.Count()}",
                kind.Count(isDetected => isDetected),
                null,
                null,
                "≥ 1",
                kind.Contains(true)
            ))
        );
        var always = kinds.Count(kind => !kind.Contains(false));
        rows.Add(
            new BenchRow(
                "kinds detected in every table",
                $"of {kinds.Count}",
                always,
                null,
                null,
                $"≥ {MinDetectedKinds}",
                always >= MinDetectedKinds
            )
        );
        return new BenchReport(BenchReport.DescribeMachine(), rows);
    }

    private static async Task<bool> WarnsUntouchedAsync(Table table)
    {
        var warns = false;
        foreach (var model in DefaultModels)
        {
            foreach (var warning in await table.TrainAsync(table.Lines, model))
            {
                warns = true;
                await Console.Error.WriteLineAsync($"false alarm, {table}: {warning.Message}");
            }
        }
        return warns;
    }

    private static async Task<List<(string Kind, bool IsDetected)>> PlantAsync(Table table)
    {
        // Each input is tested by itself, so one training serves for all leaking columns.
        var leaks = table.IsNumber
            ? PlantedLeaks.OfNumbers(
                [
                    .. table
                        .Targets()
                        .Select(value => double.Parse(value, CultureInfo.InvariantCulture)),
                ],
                seed: 1
            )
            : PlantedLeaks.OfClasses(table.Targets(), seed: 1);
        var warnings = await table.TrainAsync(
            table.Lines.Select(
                (line, i) =>
                    string.Join(
                        ',',
                        [.. leaks.Select(leak => i == 0 ? leak.Key : leak.Value[i - 1]), line]
                    )
            ),
            ShortTraining
        );
        List<(string, bool)> results =
        [
            .. leaks.Keys.Select(column =>
                (
                    $"{(table.IsNumber ? "number" : "classes")}: {column[PlantedLeaks.Prefix.Length..]}",
                    warnings.Any(warning =>
                        warning.Code == TrainingWarningCodes.TargetLeakage
                        && warning.Column == column
                    )
                )
            ),
        ];

        var training = table
            .Lines.Where(line => line.EndsWith(",train", StringComparison.Ordinal))
            .ToList();
        var copies = training
            .Take(training.Count / 4)
            .Select(line => $"{line[..^"train".Length]}test");
        warnings = await table.TrainAsync([.. table.Lines, .. copies], ShortTraining);
        results.Add(
            (
                "training rows copied into test",
                warnings.Any(warning => warning.Code == TrainingWarningCodes.TrainTestOverlap)
            )
        );
        return results;
    }

    /// <summary>A table's training and test rows as the lines of one CSV file.</summary>
    private sealed class Table(
        string folder,
        string name,
        string target,
        bool isNumber,
        CancellationToken cancellationToken
    )
    {
        public bool IsNumber => isNumber;

        public IReadOnlyList<string> Lines { get; } =
        [.. TablesBench.JoinedLines(Path.Combine(folder, name))];

        public List<string> Targets()
        {
            using var parser = new TextFieldParser(new StringReader(string.Join('\n', Lines)))
            {
                Delimiters = [","],
            };
            var place = Array.IndexOf(parser.ReadFields()!, target);
            List<string> targets = [];
            while (parser.ReadFields() is { } cells)
                targets.Add(cells[place]);
            return targets;
        }

        public async Task<IReadOnlyList<TrainingWarning>> TrainAsync(
            IEnumerable<string> lines,
            string model
        ) =>
            (
                await TablesBench.TrainAsync(
                    name,
                    lines,
                    target,
                    "{ text: true }",
                    model,
                    cancellationToken
                )
            ).Warnings!;

        public override string ToString() => $"{Path.GetFileName(folder)}/{name}";
    }
}
