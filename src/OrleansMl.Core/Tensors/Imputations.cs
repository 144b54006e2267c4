using System.Text.RegularExpressions;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Tensors;

/// <summary>Counts and describes imputed values, in the same words for files, evaluations, batch jobs and comparisons.</summary>
public static partial class Imputations
{
    /// <summary>Describes one imputed cell, whose <see cref="CellNote.Text"/> is the value.</summary>
    public static string Describe(CellNote cell) =>
        $"imputed '{cell.Text}' for the missing '{cell.Column}'";

    /// <summary>Finds the cells that <see cref="Describe"/> wrote into a row's notes, which are separated by semicolons.</summary>
    public static IEnumerable<CellNote> Parse(string notes) =>
        Description()
            .Matches(notes)
            .Select(match => new CellNote(
                0,
                match.Groups["column"].Value,
                match.Groups["value"].Value
            ));

    /// <summary>Adds cells to the counts by column. There is at most one entry for each of a model's inputs.</summary>
    public static IReadOnlyList<ImputedColumn> Add(
        IReadOnlyList<ImputedColumn> counts,
        IEnumerable<CellNote> cells
    ) =>
        Combine(
            counts,
            cells.Select(cell => new ImputedColumn
            {
                Column = cell.Column,
                Value = cell.Text,
                Rows = 1,
            })
        );

    /// <summary>Adds up the counts of two sets of rows.</summary>
    public static IReadOnlyList<ImputedColumn> Combine(
        IReadOnlyList<ImputedColumn> first,
        IEnumerable<ImputedColumn> second
    ) =>
        [
            .. first
                .Concat(second)
                .GroupBy(column => column.Column)
                .Select(group => group.First() with { Rows = group.Sum(column => column.Rows) }),
        ];

    /// <summary>Returns a sentence with the columns, values and counts; null if nothing was imputed.</summary>
    public static string? Summarize(IReadOnlyList<ImputedColumn> counts)
    {
        ArgumentNullException.ThrowIfNull(counts);
        if (counts.Count == 0)
            return null;
        var more =
            counts.Count > JobNotes.MaxNamed
                ? $"; and {Plurals.Count(counts.Count - JobNotes.MaxNamed, "more column")}"
                : "";
        return $"Missing values were imputed in columns that had no missing values in training: {string.Join("; ", counts.Take(JobNotes.MaxNamed))}{more}.";
    }

    [GeneratedRegex(
        @"\G(?:; )?imputed '(?<value>.*?)' for the missing '(?<column>.*?)'(?=; |$)",
        RegexOptions.Singleline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5_000
    )]
    private static partial Regex Description();
}
