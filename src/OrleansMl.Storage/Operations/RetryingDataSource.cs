using System.Data.Common;
using OrleansMl.Storage.Operations.Failovers;

namespace OrleansMl.Storage.Operations;

/// <summary>Opens connections, retrying through brief outages. Retrying commands is up to the caller.</summary>
internal sealed class RetryingDataSource(Database database, DatabaseRetry retry) : DbDataSource
{
    public override string ConnectionString => database.DataSource.ConnectionString;

    protected override DbConnection CreateDbConnection() => database.DataSource.CreateConnection();

    protected override async ValueTask<DbConnection> OpenDbConnectionAsync(
        CancellationToken cancellationToken = default
    )
    {
        var connection = await retry.ExecuteAsync(
            "open a connection",
            database.Location,
            database.OpenAsync,
            cancellationToken
        );
        CommitWatch.Current?.Attach(connection);
        return connection;
    }
}
