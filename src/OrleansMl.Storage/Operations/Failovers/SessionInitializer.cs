using Npgsql;
using OrleansMl.Storage.Operations.Setup;

namespace OrleansMl.Storage.Operations.Failovers;

/// <summary>
/// Prepares a pool's new connection, and rejects one to a database that lacks this silo's commits. Otherwise the writes that waited for
/// a failover would reach the new primary before the next probe does, although they follow from lost state.
/// </summary>
/// <param name="setting">An assignment for SET, or null.</param>
/// <param name="searchPath">Null to accept any schema.</param>
/// <param name="ledger">Null to accept any database.</param>
internal sealed class SessionInitializer(
    string? setting,
    SearchPath? searchPath,
    CommitLedger? ledger
)
{
    private const string SelectProcess = "SELECT pg_backend_pid()";

    private volatile bool _hasSeenPooler;

    /// <summary>Whether any connection so far led to a pooler, in whichever mode.</summary>
    public bool HasSeenPooler => _hasSeenPooler;

    public void Initialize(NpgsqlConnection connection)
    {
        using (var process = connection.CreateCommand(SelectProcess))
            DetectPooler(connection, process.ExecuteScalar());

        if (setting is not null)
        {
            using var set = connection.CreateCommand($"SET {setting}");
            set.ExecuteNonQuery();
        }

        if (searchPath is not null)
        {
            using var query = searchPath.CreateQuery(connection);
            using var result = query.ExecuteReader();
            searchPath.Require(result, mustExist: false);
        }

        if (ledger is not null)
        {
            using var check = DatabasePositionReader.CreateCheck(connection, ledger.List());
            ThrowIfOutdated(check.ExecuteScalar());
        }
    }

    public async Task InitializeAsync(NpgsqlConnection connection)
    {
        var process = await connection.ScalarAsync(SelectProcess, CancellationToken.None);
        DetectPooler(connection, process);

        if (setting is not null)
            await connection.RunAsync($"SET {setting}", CancellationToken.None);

        if (searchPath is not null)
        {
            await using var query = searchPath.CreateQuery(connection);
            await using var result = await query.ExecuteReaderAsync(CancellationToken.None);
            searchPath.Require(result, mustExist: false);
        }

        if (ledger is not null)
        {
            await using var check = DatabasePositionReader.CreateCheck(connection, ledger.List());
            ThrowIfOutdated(await check.ExecuteScalarAsync(CancellationToken.None));
        }
    }

    // A pooler announces a process ID of its own invention, by which it routes cancellations.
    private void DetectPooler(NpgsqlConnection connection, object? serverProcess)
    {
        if (!connection.ProcessID.Equals(serverProcess))
            _hasSeenPooler = true;
    }

    // The inner exception makes the error transient.
    private void ThrowIfOutdated(object? lacksCommits)
    {
        if (lacksCommits is true || ledger!.IsOutdated)
            throw new NpgsqlException(
                "The database went back in time, and this silo has yet to drop its newer state.",
                new TimeoutException()
            );
    }
}
