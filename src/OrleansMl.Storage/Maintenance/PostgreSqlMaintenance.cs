using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Maintenance;

/// <summary>Runs a plain VACUUM. VACUUM FULL would block the tables that running silos depend on.</summary>
internal sealed class PostgreSqlMaintenance(Database database) : IDatabaseMaintenance
{
    public async Task<(long Bytes, long? FreeBytes)> MeasureAsync(
        CancellationToken cancellationToken
    )
    {
        var bytes = await database.ScalarAsync(
            "measure the database",
            "SELECT pg_database_size(current_database())",
            cancellationToken
        );
        return ((long)bytes!, null);
    }

    public async Task<CompactionResult> CompactAsync(CancellationToken cancellationToken)
    {
        var (before, _) = await MeasureAsync(cancellationToken);
        await database.ExecuteAsync(
            "compact the database",
            async (connection, token) =>
            {
                // Other schemas may belong to an application that shares the database.
                var tables = await connection.ScalarAsync(
                    "SELECT string_agg(quote_ident(tablename), ', ') FROM pg_tables WHERE schemaname = current_schema()",
                    token
                );
                await using var command = connection.CreateCommand($"VACUUM {tables}");
                command.CommandTimeout = 0;
                return await command.ExecuteNonQueryAsync(token);
            },
            cancellationToken
        );

        return new CompactionResult
        {
            BytesBefore = before,
            BytesAfter = (await MeasureAsync(cancellationToken)).Bytes,
            Notes =
            [
                "PostgreSQL reuses the space of deleted rows, but their bytes can remain in its data files, write-ahead log and replicas. To rewrite the data files, run VACUUM FULL while the silos are stopped.",
            ],
        };
    }
}
