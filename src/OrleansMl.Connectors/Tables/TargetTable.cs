using System.Buffers.Binary;
using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Connectors.Sql;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using static System.FormattableString;

namespace OrleansMl.Connectors.Tables;

/// <summary>Inspects, creates and locks a destination's table.</summary>
internal sealed class TargetTable(
    TableSession session,
    ConnectionType type,
    ScoringDestination destination
)
{
    private readonly SqlDialect _sql = SqlDialect.Of(type);
    private readonly string[] _path = destination.Table!.Split('.');

    public TableDialect Dialect { get; } = TableDialect.Of(type);

    public string QuotedName => string.Join('.', _path.Select(_sql.Quote));

    /// <summary>Matches the result's columns with the table's; null if the table does not exist.</summary>
    /// <exception cref="InvalidInputException">A name is invalid, or the table cannot hold a column.</exception>
    public async Task<List<DestinationColumn>?> FindColumnsAsync(
        IReadOnlyList<DatasetColumn> result
    )
    {
        // PostgreSQL would silently truncate a long name.
        var names = _path.Concat(result.Select(column => column.Name));
        if (
            names.FirstOrDefault(name =>
                Encoding.UTF8.GetByteCount(name) > Dialect.MaxNameBytes || name.Any(char.IsControl)
            ) is
            { } invalid
        )
            throw new InvalidInputException(
                Invariant(
                    $"write_to: expected table and column names of at most {Dialect.MaxNameBytes} bytes without control characters, got '{invalid}'."
                )
            );

        try
        {
            await using var command = session.CreateCommand(
                $"SELECT * FROM {QuotedName} WHERE 1 = 0"
            );
            await using var reader = await command.ExecuteReaderAsync(session.CancellationToken);
            var columns = result.Select(column => Match(column, reader)).ToList();
            return
                columns.CountBy(column => column.Name).FirstOrDefault(name => name.Value > 1).Key
                    is { } shared
                ? throw new InvalidInputException(
                    $"write_to: two result columns match the table's column {shared}. Set 'prefix' to rename the model's outputs."
                )
                : columns;
        }
        catch (DbException error) when (Dialect.IsMissingTable(error))
        {
            return null;
        }
    }

    /// <summary>Creates the table in a transaction of its own, because MySQL commits at every CREATE TABLE.</summary>
    public async Task<List<DestinationColumn>> CreateAsync(IReadOnlyList<DatasetColumn> result)
    {
        var key = string.Join(", ", destination.Key.Select(_sql.Quote));
        var definition = string.Join(", ", result.Select(Define).Append($"PRIMARY KEY ({key})"));
        await session.TransactAsync(async () =>
        {
            await LockAsync();
            await session.ExecuteAsync(Dialect.CreateTable(QuotedName, definition));
        });

        return await FindColumnsAsync(result)
            ?? throw new ConflictException(
                $"Table '{destination.Table}' was dropped right after it was created."
            );
    }

    /// <summary>Waits for other jobs, which could otherwise insert the same new key into a table without a unique index.</summary>
    public async Task LockAsync()
    {
        // The schema and the case are left out, so that all spellings of a table share the lock.
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(_path[^1].ToUpperInvariant()));
        if (
            await session.QueryIntegerAsync(
                Dialect.Lock(BinaryPrimitives.ReadInt64LittleEndian(hash) & long.MaxValue)
            )
            is not 1
        )
            throw new UnavailableException(
                $"Another job is still writing to table '{destination.Table}'."
            );
    }

    private string Define(DatasetColumn column)
    {
        var isKey = destination.Key.Contains(column.Name);
        var columnType =
            isKey && column.Kind is ColumnKind.Text
                ? Dialect.TextKeyType(destination.Key.Count)
                : Dialect.TypeOf(column.Kind);
        return $"{_sql.Quote(column.Name)} {columnType} {(isKey ? "NOT NULL" : "NULL")}";
    }

    private DestinationColumn Match(DatasetColumn column, DbDataReader table)
    {
        var names = Enumerable.Range(0, table.FieldCount).Select(table.GetName).ToList();
        var similar = names.FindAll(name =>
            name.Equals(column.Name, StringComparison.OrdinalIgnoreCase)
        );
        var ordinal = names.IndexOf(similar is [var only] ? only : column.Name);
        if (ordinal < 0)
            throw new InvalidInputException(
                $"write_to: table '{destination.Table}' has no column '{column.Name}'; it has {string.Join(", ", names.Select(name => $"'{name}'"))}. Add the column as {Dialect.TypeOf(column.Kind)}, or list the columns to write in 'columns'."
            );

        // MySQL and SQL Server would round a probability to 0 or 1 without an error. Keys are verified value by value.
        var columnType = table.GetDataTypeName(ordinal).ToLowerInvariant();
        var isInteger =
            columnType is "integer" or "bit"
            || columnType.EndsWith("int", StringComparison.Ordinal);
        if (column.Kind is ColumnKind.Number && isInteger && !destination.Key.Contains(column.Name))
            throw new InvalidInputException(
                $"write_to: column '{names[ordinal]}' of table '{destination.Table}' must have a floating-point or decimal type, got {columnType}."
            );

        return new DestinationColumn(column, _sql.Quote(names[ordinal]), columnType)
        {
            IsBinary = Dialect.IsBinary(table, ordinal),
        };
    }
}
