using System.Net;
using System.Net.Sockets;
using Npgsql;
using OrleansMl.Storage.Tests.Operations;

[assembly: AssemblyFixture(typeof(PostgresServer))]

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>A private PostgreSQL server, started by scripts/postgres on the first use and ended with the test run.</summary>
public sealed class PostgresServer : IAsyncDisposable
{
    private readonly string _folder = Path.Combine(
        Path.GetTempPath(),
        $"oml-postgres-{Guid.NewGuid():N}"
    );
    private readonly int _port = FreePort();
    private readonly Lock _lock = new();
    private Task<string>? _started;
    private Task<string>? _migrated;

    /// <summary>A new database with the tables of today's release, copied from one that was migrated once.</summary>
    /// <param name="migrateAsync">Makes the tables.</param>
    public async Task<string> CreateMigratedAsync(Func<string, Task> migrateAsync)
    {
        Task<string> migrated;
        lock (_lock)
            migrated = _migrated ??= MigrateAsync();
        return await CreateDatabaseAsync(await migrated);

        async Task<string> MigrateAsync()
        {
            var connection = await CreateDatabaseAsync();
            await migrateAsync(connection);
            // A template database must have no open connections.
            NpgsqlConnection.ClearAllPools();
            return new NpgsqlConnectionStringBuilder(connection).Database!;
        }
    }

    public async Task<string> CreateDatabaseAsync(string template = "template1")
    {
        var server = await StartedAsync();
        var name = $"test_{Guid.NewGuid():N}";
        await using var source = NpgsqlDataSource.Create(server);
        await using var command = source.CreateCommand(
            $"CREATE DATABASE {name} TEMPLATE {template}"
        );
        await command.ExecuteNonQueryAsync(TestContext.Current.CancellationToken);
        return new NpgsqlConnectionStringBuilder(server) { Database = name }.ConnectionString;
    }

    /// <summary>Ends the server as an operator would; its data stays.</summary>
    public Task StopAsync() => TestScript.RunAsync("postgres", "stop", _folder);

    public Task RestartAsync() => TestScript.RunAsync("postgres", "start", _folder, $"{_port}");

    public async ValueTask DisposeAsync()
    {
        Task<string>? started;
        lock (_lock)
            started = _started;
        if (started is null)
            return;

        // The tests have already reported a start that failed or was skipped.
        await ((Task)started).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!Directory.Exists(_folder))
            return;

        await StopAsync();
        Directory.Delete(_folder, recursive: true);
        File.Delete(_folder + ".lock");
        File.Delete(_folder + ".log");
    }

    public static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private Task<string> StartedAsync()
    {
        lock (_lock)
            return _started ??= StartAsync();
    }

    private async Task<string> StartAsync()
    {
        var server = await TestScript.RunAsync("postgres", "start", _folder, $"{_port}");
        await using var source = NpgsqlDataSource.Create(server);
        // Each test's database has hundreds of files; syncing them takes longer than the tests.
        foreach (var change in new[] { "ALTER SYSTEM SET fsync = off", "SELECT pg_reload_conf()" })
        {
            await using var command = source.CreateCommand(change);
            await command.ExecuteNonQueryAsync(CancellationToken.None);
        }
        return server;
    }
}
