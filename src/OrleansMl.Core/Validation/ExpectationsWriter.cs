using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Validation;

/// <summary>Writes down what a version's rows are, for people to read over and keep.</summary>
public static class ExpectationsWriter
{
    private const int MostValues = 30;
    private const int LeastUnique = 100;
    private const int LeastEqualPairs = 7;

    // What a document may have as a bound.
    private const double MostNumber = 1e15;

    /// <summary>The document, YAML.</summary>
    /// <param name="dataset">The version.</param>
    /// <param name="schema">Its columns.</param>
    /// <param name="statistics">What is known of them, all rows together.</param>
    /// <param name="conditions">What held in each row.</param>
    public static string Write(
        DatasetVersionId dataset,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<ColumnStatistics> statistics,
        IReadOnlyList<string> conditions
    )
    {
        var keys = new List<KeyValuePair<ScalarNode, DocumentNode>>
        {
            Key(
                "columns",
                new MappingNode(
                    1,
                    1,
                    [
                        .. schema.Zip(
                            statistics,
                            (column, known) =>
                                new KeyValuePair<ScalarNode, DocumentNode>(
                                    Text(column.Name),
                                    Describe(column, known)
                                )
                        ),
                    ]
                )
            ),
        };
        if (conditions.Count > 0)
            keys.Add(Key("conditions", new SequenceNode(1, 1, [.. conditions.Select(Text)])));
        return $"""
                # What new rows are expected to be, as those of {dataset} were. Read it over, change what you know better, and keep it:
                #   oml dataset expect {dataset.Name} --set FILE
                # Bounds hold but for so many rows as chance brings; with strict: true for each. Every key: docs/guides/data/validation.md.

                """ + DocumentWriter.Write(new MappingNode(1, 1, keys));
    }

    private static MappingNode Describe(DatasetColumn column, ColumnStatistics known)
    {
        var rows = known.Count + known.Missing;
        var keys = new List<KeyValuePair<ScalarNode, DocumentNode>>
        {
            Key("kind", Plain(Declarations.Write($"{column.Kind}"))),
            Key(
                "missing",
                Number(rows == 0 ? 0 : Math.Ceiling(1_000.0 * known.Missing / rows) / 1_000)
            ),
        };
        if (
            column.Kind is ColumnKind.Number or ColumnKind.Integer
            && known
                is { Minimum: >= -MostNumber and var least, Maximum: <= MostNumber and var most }
        )
        {
            keys.Add(Key("min", Number(least)));
            keys.Add(Key("max", Number(most)));
        }
        if (
            column.Kind is ColumnKind.Text
            && !known.ValuesTruncated
            && known.Values.Count is > 0 and <= MostValues
        )
            keys.Add(
                Key(
                    "values",
                    new SequenceNode(1, 1, [.. known.Values.Select(value => Text(value.Value))])
                )
            );
        // Most frequent first: where the first came once, all did.
        if (
            column.Kind is ColumnKind.Text or ColumnKind.Integer
            && known is { Count: >= LeastUnique, Values: [{ Count: 1 }, ..] }
            && (column.Kind is ColumnKind.Text || IsCrowded(known))
        )
            keys.Add(Key("unique", Plain("true")));
        return new MappingNode(1, 1, keys);
    }

    /// <summary>Whether whole numbers lie so close that chance would have made some equal: sums of money all differ, too, and are no ids.</summary>
    private static bool IsCrowded(ColumnStatistics known) =>
        Math.Pow(known.Count, 2) / 2 > LeastEqualPairs * (known.Maximum - known.Minimum);

    private static KeyValuePair<ScalarNode, DocumentNode> Key(string name, DocumentNode value) =>
        new(Plain(name), value);

    private static ScalarNode Plain(string text) => new(1, 1, text, Quoted: false);

    private static ScalarNode Text(string text) => new(1, 1, text, Quoted: true);

    private static ScalarNode Number(double number) =>
        Plain(number.ToString("R", CultureInfo.InvariantCulture));
}
