using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Experiments;

namespace OrleansMl.Cli.Experiments;

/// <summary>Prints tracked runs.</summary>
internal static class RunTableText
{
    private const int MaxColumnsPerKind = 3;
    private const int MaxCellLength = 40;

    /// <summary>Prints one row per run.</summary>
    /// <param name="session">The output.</param>
    /// <param name="table">The runs.</param>
    /// <param name="chosen">The columns that the user chose; empty shows the first few.</param>
    public static void List(
        CliSession session,
        ExperimentRunTable table,
        IReadOnlyList<string> chosen
    )
    {
        if (table.Runs.Count == 0)
        {
            session.Line("no runs match");
            return;
        }

        var columns =
            chosen.Count > 0
                ? chosen
                :
                [
                    .. Keys("metrics", table.Metrics.Take(MaxColumnsPerKind)),
                    .. Keys("params", table.DifferingParams.Take(MaxColumnsPerKind)),
                ];
        List<(string, Func<ExperimentRun, string>)> cells =
        [
            ("run", run => Printable(run.Name)),
            ("status", run => run.Status),
        ];
        if (table.Runs.DistinctBy(run => run.Experiment).Skip(1).Any())
            cells.Add(("experiment", run => Printable(run.Experiment)));
        foreach (var column in columns)
            cells.Add((column, run => Shorten(Cell(run, column))));

        // A name that occurs once is enough for 'oml tracked-run compare'.
        if (table.Runs.DistinctBy(run => run.Name).Count() < table.Runs.Count)
            cells.Add(("id", run => run.Id));
        session.Table(table.Runs, [.. cells]);

        var hidden = table.Metrics.Count + table.DifferingParams.Count - columns.Count;
        if (chosen.Count == 0 && hidden > 0)
            session.Note(
                $"note: {hidden} of the metric and parameter columns are not shown. Select columns with --column, or export all of them with --csv."
            );
        foreach (
            var column in chosen.Where(column =>
                table.Runs.All(run => Cell(run, column).Length == 0)
            )
        )
            session.Note($"note: None of these runs has a value for {column}.");
        foreach (var note in table.Notes)
            session.Note($"note: {note}");
        if (table.Next is not null)
            session.Note("note: More runs match; raise --limit to see them.");
    }

    /// <summary>Prints one column per run.</summary>
    public static void Compare(CliSession session, ExperimentRunTable table)
    {
        var parameters = table.Runs is [var only] ? only.Params.Keys : table.DifferingParams;
        string[] keys =
        [
            .. Keys("params", parameters.Order(StringComparer.Ordinal)),
            .. Keys("metrics", table.Metrics.Order(StringComparer.Ordinal)),
        ];

        session.Table(
            ["run", .. table.Runs.Select(run => Printable(run.Name))],
            [
                Row("status", run => run.Status),
                .. keys.Select(key => Row(key, run => Shorten(Cell(run, key)))),
            ]
        );
        if (keys.Any(key => table.Runs.Any(run => Collapse(Cell(run, key)).Length > MaxCellLength)))
            session.Note("note: Long values are shortened; --json shows them in full.");

        IReadOnlyList<string> Row(string name, Func<ExperimentRun, string> cell) =>
            [name, .. table.Runs.Select(cell)];
    }

    /// <summary>Replaces control characters, with which one user's text could rewrite another's terminal.</summary>
    public static string Printable(string text) =>
        string.Concat(text.Select(c => char.IsControl(c) ? ' ' : c));

    private static IEnumerable<string> Keys(string kind, IEnumerable<string> names) =>
        names.Select(name => $"{kind}.{name}");

    // Significant digits instead of decimals, since a logged metric can be as small as a learning rate.
    private static string Cell(ExperimentRun run, string column) =>
        column.Split('.', 2) switch
        {
            ["metrics", var key] => run.Metrics.TryGetValue(key, out var value)
                ? value.ToString("G6", CultureInfo.InvariantCulture)
                : "",
            ["params", var key] => Printable(run.Params.GetValueOrDefault(key, "")),
            ["tags", var key] => Printable(run.Tags.GetValueOrDefault(key, "")),
            ["run_id"] => run.Id,
            ["start_time"] => TextFormat.Time(run.StartedAt),
            ["end_time"] => TextFormat.Time(run.EndedAt),
            _ => throw new InvalidInputException(
                $"--column: expected metrics.NAME, params.NAME, tags.NAME, run_id, start_time or end_time, got '{column}'."
            ),
        };

    private static string Collapse(string text) =>
        string.Join(' ', text.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static string Shorten(string text)
    {
        var line = Collapse(text);
        return line.Length <= MaxCellLength ? line : $"{line[..(MaxCellLength - 1)]}…";
    }
}
