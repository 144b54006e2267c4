using System.Data.Common;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using OrleansMl.Storage.Operations;
using SQLitePCL;

namespace OrleansMl.Storage.Tracking;

/// <inheritdoc/>
internal sealed class SqliteTrackingDialect : TrackingDialect
{
    public override string In(string column, string parameter) =>
        $"{column} IN (SELECT value FROM json_each({parameter}))";

    public override object List<T>(IEnumerable<T> values) => JsonSerializer.Serialize(values);

    // SQLite's own LIKE ignores the case of ASCII letters, and of no others.
    public override (string Operator, string Pattern) Like(string pattern, bool ignoreCase) =>
        (
            "GLOB",
            string.Concat(
                pattern.Select(c =>
                    c switch
                    {
                        '%' => "*",
                        '_' => "?",
                        _ => Literal(c, ignoreCase),
                    }
                )
            )
        );

    public override (string Operator, string Pattern) Contains(string text) =>
        ("GLOB", $"*{string.Concat(text.Select(c => Literal(c, ignoreCase: true)))}*");

    public override async Task<DbTransaction> BeginReadAsync(
        DbConnection connection,
        CancellationToken cancellationToken
    )
    {
        // 16 MiB instead of 2, which a search's lookups would turn over. The cache grows only as pages are read.
        await connection.RunAsync("PRAGMA cache_size = -16384", cancellationToken);
        return ((SqliteConnection)connection).BeginTransaction(deferred: true);
    }

    // Binds by position, below ADO.NET, whose lookup of each parameter by name costs more than the insert.
    public override Task InsertAsync(
        DbConnection connection,
        string target,
        string onConflict,
        IReadOnlyCollection<object?[]> rows,
        CancellationToken cancellationToken
    )
    {
        var handle = ((SqliteConnection)connection).Handle;
        var sql =
            $"INSERT INTO {target} VALUES ({string.Join(", ", rows.First().Select(_ => '?'))}) ON CONFLICT {onConflict}";
        SqliteException.ThrowExceptionForRC(
            raw.sqlite3_prepare_v2(handle, sql, out var prepared),
            handle
        );
        using var statement = prepared;

        object?[]? previous = null;
        foreach (var row in rows)
        {
            for (var i = 0; i < row.Length; i++)
            {
                // A binding outlasts a reset.
                if (previous is null || !Equals(previous[i], row[i]))
                    SqliteException.ThrowExceptionForRC(Bind(statement, i + 1, row[i]), handle);
            }
            SqliteException.ThrowExceptionForRC(raw.sqlite3_step(statement), handle);
            SqliteException.ThrowExceptionForRC(raw.sqlite3_reset(statement), handle);
            previous = row;
        }
        return Task.CompletedTask;
    }

    private static int Bind(sqlite3_stmt statement, int position, object? value) =>
        value switch
        {
            null => raw.sqlite3_bind_null(statement, position),
            long number => raw.sqlite3_bind_int64(statement, position, number),
            _ => raw.sqlite3_bind_text(statement, position, (string)value),
        };

    private static string Literal(char c, bool ignoreCase) =>
        c is '*' or '?' or '[' ? $"[{c}]" : (ignoreCase ? BothCases(c) : null) ?? $"{c}";
}
