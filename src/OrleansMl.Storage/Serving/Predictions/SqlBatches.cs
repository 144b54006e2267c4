using System.Data.Common;
using OrleansMl.Storage.Blocks;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>Sends statements whose results are not needed yet together with the next ones that are, which saves round trips.</summary>
/// <param name="isTransaction">Whether the connection is in a transaction. Otherwise, each batch is one.</param>
internal sealed class SqlBatches(
    Database database,
    DbConnection connection,
    bool isTransaction,
    CancellationToken cancellationToken
)
{
    private readonly List<SqlStatement> _deferred = [];
    private bool _isPrepared;

    public Database Database => database;

    public void Defer(params ReadOnlySpan<SqlStatement> statements) =>
        _deferred.AddRange(statements);

    public async Task RunAsync(params IReadOnlyList<SqlStatement> statements)
    {
        if (_deferred.Count + statements.Count == 0)
            return;

        SqlStatement[] batch =
        [
            .. _isPrepared ? [] : BlockIndex.Prepare(database),
            .. _deferred,
            .. statements,
        ];
        _deferred.Clear();
        _isPrepared = isTransaction;
        await database.RunBatchAsync(connection, batch, cancellationToken);
    }

    public async Task<List<T>> QueryAsync<T>(SqlStatement statement, Func<DbDataReader, T> read)
    {
        List<T> rows = [];
        statement.OnRow = row => rows.Add(read(row));
        await RunAsync(statement);
        return rows;
    }
}
