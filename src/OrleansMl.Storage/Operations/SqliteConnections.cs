using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace OrleansMl.Storage.Operations;

/// <summary>Opens connections that wait for the write lock in SQLite's busy handler, which first retries after 1 ms. The driver would sleep 150 ms each time.</summary>
internal sealed class SqliteConnections(string connectionString) : DbDataSource
{
    private const int TurnMilliseconds = 5_000;

    public override string ConnectionString => connectionString;

    protected override DbConnection CreateDbConnection()
    {
        var connection = new SqliteConnection(connectionString);
        connection.StateChange += OnStateChange;
        return connection;
    }

    private static void OnStateChange(object sender, StateChangeEventArgs change)
    {
        if (change.CurrentState is ConnectionState.Open)
            raw.sqlite3_busy_timeout(((SqliteConnection)sender).Handle, TurnMilliseconds);
    }
}
