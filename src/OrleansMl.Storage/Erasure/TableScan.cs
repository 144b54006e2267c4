using System.Data.Common;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Erasure;

/// <summary>Streams a query's rows to a callback on a dedicated thread, because hashing a whole table would starve the thread pool.</summary>
internal static class TableScan
{
    public static async Task ScanAsync(
        this Database database,
        string sql,
        Action<DbDataReader> read,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    )
    {
        await using var connection = await database.OpenAsync(cancellationToken);
        await using var command = connection.CreateCommand(sql, parameters);
        await DedicatedThread.RunAsync(ReadAll, cancellationToken);

        void ReadAll()
        {
            using var rows = command.ExecuteReader();
            while (rows.Read())
            {
                cancellationToken.ThrowIfCancellationRequested();
                read(rows);
            }
        }
    }
}
