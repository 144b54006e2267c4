using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Features;

/// <summary>Finds columns, and says what is wrong with them.</summary>
public static class FeatureColumns
{
    /// <summary>Of a topic's events: when they were published.</summary>
    public const string Published = "published_at";

    /// <summary>Whether values of a kind can be missing, which those of a key that nobody saw are.</summary>
    public static bool Holds(ColumnKind kind) =>
        kind is not (ColumnKind.Image or ColumnKind.Vector);

    /// <summary>A column with moments.</summary>
    /// <exception cref="InvalidInputException">There is none of this name, or it holds something else.</exception>
    public static DatasetColumn Date(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    ) =>
        Find(table, schema, name) switch
        {
            { Kind: ColumnKind.Date } date => date,
            var other => throw new InvalidInputException(
                $"Column '{name}' of {table} holds {Describe(other.Kind)}; expected timestamps. Import it with --column {name}=date."
            ),
        };

    /// <summary>A column by which rows are found.</summary>
    /// <exception cref="InvalidInputException">There is none of this name, or it holds what nobody is found by.</exception>
    public static DatasetColumn Key(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    ) =>
        Find(table, schema, name) switch
        {
            { Kind: ColumnKind.Number or ColumnKind.Image or ColumnKind.Vector } other =>
                throw new InvalidInputException(
                    $"Column '{name}' of {table} holds {Describe(other.Kind)}, which cannot be used as entity keys. Keys must be strings, integers, dates or booleans."
                ),
            var key => key,
        };

    /// <summary>A column.</summary>
    /// <exception cref="InvalidInputException">There is none of this name.</exception>
    public static DatasetColumn Find(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    ) => schema.FirstOrDefault(column => column.Name == name) ?? throw Missing(table, schema, name);

    /// <summary>The error for a column that isn't there.</summary>
    public static InvalidInputException Missing(
        string table,
        IReadOnlyList<DatasetColumn> schema,
        string name
    ) =>
        new(
            $"{table} has no column '{name}'{NearestName.Hint(name, [.. schema.Select(column => column.Name)])}"
        );

    /// <summary>What a kind is, for people.</summary>
    public static string Describe(ColumnKind kind) =>
        kind switch
        {
            ColumnKind.Number => "floating-point numbers",
            ColumnKind.Integer => "integers",
            ColumnKind.Text => "strings",
            ColumnKind.Boolean => "booleans",
            ColumnKind.Date => "dates",
            ColumnKind.Image => "images",
            _ => "vectors",
        };
}
