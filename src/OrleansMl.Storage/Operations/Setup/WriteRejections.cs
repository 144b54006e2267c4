using System.Data.Common;
using System.Text.RegularExpressions;
using Npgsql;

namespace OrleansMl.Storage.Operations.Setup;

/// <summary>
/// Finds a PostgreSQL table that rejects this silo's writes until an administrator changes it. The catalog yields the suspects, of which a
/// healthy database has none. EXPLAIN then makes the server's own checks without writing.
/// </summary>
internal static partial class WriteRejections
{
    // An administrator may have made the audit log append-only.
    private const string SelectSuspects = """
        SELECT c.oid::regclass::text, c.relname = 'oml_audit',
            (SELECT quote_ident(min(attname::text)) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped)
        FROM pg_class c
        WHERE c.relkind = 'r' AND c.relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = to_regclass('oml_migration'))
          AND c.relname::text IN (SELECT lower(json_array_elements_text(@tables::json)))
          AND (
              NOT (has_table_privilege(c.oid, 'SELECT') AND has_table_privilege(c.oid, 'INSERT')
                  AND has_table_privilege(c.oid, 'UPDATE') AND has_table_privilege(c.oid, 'DELETE'))
              OR NOT (c.relreplident = 'f' OR (c.relreplident = 'd' AND c.oid IN (SELECT indrelid FROM pg_index WHERE indisprimary)))
              OR c.oid IN (SELECT prrelid FROM pg_publication_rel p WHERE coalesce(to_json(p) ->> 'prqual', to_json(p) ->> 'prattrs') IS NOT NULL)
          )
        """;

    // The schema may also hold an administrator's tables, such as an archive of the audit log, which no silo writes.
    private static readonly string OwnTables = DatabaseText.Json(
        SqlResources
            .Migrations("PostgreSql")
            .SelectMany(migration => CreatedTable().Matches(migration.Sql))
            .Select(match => match.Groups["name"].Value)
    );

    /// <summary>Returns the cause and the remedy, or null if no table rejects writes.</summary>
    public static async Task<string?> FindAsync(DbConnection connection, CancellationToken token)
    {
        if (
            await connection.ScalarAsync("SELECT to_regclass('oml_migration') IS NULL", token)
            is true
        )
            return "this silo's role does not find its tables. Check the search path, and the privilege USAGE on the schema.";

        var suspects = await connection.QueryAsync(
            SelectSuspects,
            row => Explain(row.GetString(0), row.GetBoolean(1), row.GetString(2)),
            token,
            ("tables", OwnTables)
        );
        try
        {
            foreach (var statements in suspects)
                await connection.RunAsync(statements, token);
            return null;
        }
        catch (PostgresException error)
            when (error.SqlState
                    is PostgresErrorCodes.InsufficientPrivilege
                        or PostgresErrorCodes.ObjectNotInPrerequisiteState
                        or PostgresErrorCodes.InvalidColumnReference
            )
        {
            return $"{error.MessageText}. The role needs all privileges on its tables, and a publication must take them whole and with their replica identity.";
        }
    }

    private static string Explain(string table, bool isAppendOnly, string column)
    {
        var insert =
            $"EXPLAIN INSERT INTO {table} ({column}) VALUES (DEFAULT); EXPLAIN SELECT * FROM {table}";
        return isAppendOnly
            ? insert
            : $"{insert}; EXPLAIN UPDATE {table} SET {column} = DEFAULT; EXPLAIN DELETE FROM {table}";
    }

    [GeneratedRegex(@"CREATE TABLE (?<name>\w+)", RegexOptions.ExplicitCapture)]
    private static partial Regex CreatedTable();
}
