using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Profiles;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Validation;

/// <summary>
/// Infers expectations from a version's rows. Written expectations always apply, so it writes only those that healthy later rows will meet:
/// no bounds for columns that depend on time, and a wide margin for the others.
/// </summary>
public static class ExpectationsWriter
{
    private const int MaxValues = 12;
    private const int MinValueCount = 10;
    private const int MinUnique = 100;
    private const int MinEqualPairs = 7;

    // The largest bound that a document accepts.
    private const double MaxNumber = 1e15;

    /// <param name="statistics">The column statistics over all rows.</param>
    /// <param name="rows">The counted rows, whose order shows which columns depend on time.</param>
    /// <param name="conditions">The conditions that held in every row.</param>
    public static string Write(
        DatasetVersionId dataset,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<ColumnStatistics> statistics,
        RowCounts rows,
        IReadOnlyList<string> conditions
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        bool[] moves =
        [
            .. schema.Select(
                (column, i) =>
                    column.Kind is ColumnKind.Date
                    || ColumnNameHints.IsCalendar(column.Name)
                    || TimeOrder.DependsOnPosition(rows.Sample.Present(i), rows.Sample.Sorted(i))
            ),
        ];
        var columns = schema.Select(
            (column, i) =>
                new KeyValuePair<ScalarNode, DocumentNode>(
                    Text(column.Name),
                    Describe(
                        column,
                        statistics[i],
                        isStable: !moves[i]
                            && !ColumnNameHints.IsIdentifier(column.Name)
                            && IsVaried(rows.Sample.Present(i), column),
                        hasTime: moves.Contains(true)
                    )
                )
        );

        List<KeyValuePair<ScalarNode, DocumentNode>> keys =
        [
            Key("columns", new MappingNode(1, 1, [.. columns])),
        ];
        if (conditions.Count > 0)
            keys.Add(Key("conditions", new SequenceNode(1, 1, [.. conditions.Select(Text)])));
        return $"""
                # Expectations inferred from {dataset}. Review them, add the bounds that you know, and apply them:
                #   oml dataset expect {dataset.Name} --set FILE
                # Inferred bounds have a wide margin, and columns that change over time have none. Columns other than free text and
                # identifiers are also compared with the earlier rows. All keys: docs/reference/yaml/expectations.md.

                """ + DocumentWriter.Write(new MappingNode(1, 1, keys));
    }

    /// <summary>A constant column, or a numeric one that is mostly one value, has not shown its range yet.</summary>
    private static bool IsVaried(double[] values, DatasetColumn column) =>
        values.Length > 0
        && values.CountBy(value => value).Max(pair => pair.Value)
            < (column.Kind is ColumnKind.Text ? values.Length : values.Length * 0.75);

    private static MappingNode Describe(
        DatasetColumn column,
        ColumnStatistics known,
        bool isStable,
        bool hasTime
    )
    {
        List<KeyValuePair<ScalarNode, DocumentNode>> keys =
        [
            Key("kind", Plain(Declarations.Write($"{column.Kind}"))),
        ];
        if (known.Missing == 0 && !hasTime)
            keys.Add(Key("missing", Number(0)));

        if (
            isStable
            && column.Kind is ColumnKind.Number or ColumnKind.Integer
            && known is { Minimum: { } least, Maximum: { } most }
            && Math.Max(-least, most) <= MaxNumber / 10
        )
        {
            // Leaves room for a seasonal peak of three times the earlier maximum.
            var margin = 2 * Math.Max(most - least, Math.Abs(most));
            keys.Add(Key("min", Number(least >= 0 ? 0 : -RoundUp(margin - least))));
            keys.Add(Key("max", Number(RoundUp(Math.Max(0, most + margin)))));
        }

        // Rare values suggest that there are more which have not occurred yet.
        if (
            isStable
            && column.Kind is ColumnKind.Text
            && known
                is {
                    ValuesTruncated: false,
                    Values: { Count: <= MaxValues } and [.., { Count: >= MinValueCount }]
                }
        )
            keys.Add(
                Key(
                    "values",
                    new SequenceNode(1, 1, [.. known.Values.Select(value => Text(value.Value))])
                )
            );

        // Values are sorted by frequency, so a first count of 1 means that all are unique.
        if (
            column.Kind is ColumnKind.Text or ColumnKind.Integer
            && known is { Count: >= MinUnique, Values: [{ Count: 1 }, ..] }
            && (column.Kind is ColumnKind.Text || IsCrowded(known))
        )
            keys.Add(Key("unique", Plain("true")));
        return new MappingNode(1, 1, keys);
    }

    /// <summary>
    /// Checks whether integers are so dense that random values would have collided. Sparse values, such as amounts of money, can be unique
    /// without being IDs.
    /// </summary>
    private static bool IsCrowded(ColumnStatistics known) =>
        Math.Pow(known.Count, 2) / 2 > MinEqualPairs * (known.Maximum - known.Minimum);

    /// <summary>Rounds a number that is not negative up to two significant digits.</summary>
    private static double RoundUp(double number)
    {
        if (number == 0)
            return 0;

        var step = Math.Pow(10, Math.Floor(Math.Log10(number)) - 1);
        return double.Parse(
            (Math.Ceiling(number / step) * step).ToString("G3", CultureInfo.InvariantCulture),
            CultureInfo.InvariantCulture
        );
    }

    private static KeyValuePair<ScalarNode, DocumentNode> Key(string name, DocumentNode value) =>
        new(Plain(name), value);

    private static ScalarNode Plain(string text) => new(1, 1, text, Quoted: false);

    private static ScalarNode Text(string text) => new(1, 1, text, Quoted: true);

    private static ScalarNode Number(double number) =>
        Plain(number.ToString("R", CultureInfo.InvariantCulture));
}
