using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Connections.Buckets;

namespace OrleansMl.Core.Connections;

/// <summary>The rules for <c>write_to</c> that need no server.</summary>
public static class ScoringDestinations
{
    public static string ObjectKeyOf(ScoringDestination destination) =>
        BucketPaths.AsFolder(destination.Prefix ?? "") + "predictions.parquet";

    public static string Describe(ScoringDestination destination) =>
        $"{(destination.Table is { } table ? $"table '{table}'" : $"'{ObjectKeyOf(destination)}'")} of connection '{destination.Connection}'";

    /// <exception cref="InvalidInputException">The destination does not fit the type of its connection.</exception>
    public static void Check(ScoringDestination destination, ConnectionType type)
    {
        if (type.IsBucket())
        {
            if (destination is not { Prefix: { } prefix, Table: null, Key: [], KeepLast: false })
                throw new InvalidInputException(
                    $"write_to: connection '{destination.Connection}' is a bucket. Set 'prefix', and omit 'table', 'key' and 'keep_last'."
                );
            BucketPaths.Check(prefix, "write_to.prefix");
            return;
        }

        if (destination is not { Table: { } table, Key: [_, ..], Prefix: null })
            throw new InvalidInputException(
                $"write_to: connection '{destination.Connection}' is a database. Set 'table' and 'key', and omit 'prefix'."
            );
        if (
            table.Split('.') is not ([[_, ..]] or [[_, ..], [_, ..]])
            || table[0] is '#' or '"' or '`' or '['
        )
            throw new InvalidInputException(
                $"write_to.table: expected TABLE or SCHEMA.TABLE without quotes, got '{table}'."
            );
    }

    /// <summary>Returns the kept columns, preceded by the key columns that are not among them.</summary>
    /// <exception cref="InvalidInputException">The dataset lacks a key column.</exception>
    public static IReadOnlyList<string> KeepWithKey(
        IReadOnlyList<string> keep,
        ScoringDestination? destination,
        IReadOnlyList<DatasetColumn> dataset
    ) =>
        destination is null
            ? keep
            :
            [
                .. destination.Key.Except(keep).Select(name => Find(dataset, name, "key").Name),
                .. keep,
            ];

    /// <summary>Returns the columns to write, beginning with the key.</summary>
    /// <exception cref="InvalidInputException">A column is unknown or cannot be written.</exception>
    public static IReadOnlyList<DatasetColumn> SelectColumns(
        ScoringDestination destination,
        IReadOnlyList<DatasetColumn> result
    )
    {
        var key = destination.Key.Distinct().Select(name => Find(result, name, "key")).ToList();
        if (
            key.Count < destination.Key.Count
            || key.Exists(column => column.Kind is ColumnKind.Vector or ColumnKind.Tensor)
        )
            throw new InvalidInputException(
                $"write_to.key: expected distinct columns of single values, got {string.Join(", ", destination.Key)}."
            );

        var values = destination.Columns is []
            ? result
            : destination.Columns.Select(name => Find(result, name, "columns"));
        var columns = key.UnionBy(values, column => column.Name).ToList();
        if (columns.Count == key.Count)
            throw new InvalidInputException(
                "write_to.columns: expected at least one column that is not part of the key."
            );
        if (
            destination.Table is not null
            && columns.Find(column => column.Kind is ColumnKind.Image or ColumnKind.ImageFile)
                is { } image
        )
            throw new InvalidInputException(
                $"write_to: column '{image.Name}' holds images, which cannot be written to a table. List the other columns in 'columns'."
            );
        return columns;
    }

    private static DatasetColumn Find(
        IReadOnlyList<DatasetColumn> columns,
        string name,
        string key
    ) =>
        columns.FirstOrDefault(column => column.Name == name)
        ?? throw new InvalidInputException(
            $"write_to.{key}: expected one of the columns {string.Join(", ", columns.Select(column => $"'{column.Name}'"))}, got '{name}'."
        );
}
