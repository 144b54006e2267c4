using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Federated.Stores;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>A fresh database with the storage wired to it, deleted with the benchmark. PostgreSQL runs by <c>scripts/postgres</c>.</summary>
internal sealed class BenchDatabase : IAsyncDisposable
{
    private readonly DatabaseProvider _provider;
    private readonly string _folder;

    private BenchDatabase(DatabaseProvider provider, string folder, string connectionString)
    {
        _provider = provider;
        _folder = folder;
        ConnectionString = connectionString;
        var options = new StorageOptions();
        options.Database.Provider = provider;
        options.Database.ConnectionString = connectionString;
        options.Artifacts.Path = Path.Combine(folder, "artifacts");
        Services = new ServiceCollection()
            .AddLogging()
            .AddOrleansMlStorage(options)
            .AddFederatedStores()
            .BuildServiceProvider();
        // A silo has a SQLite database of its own by default.
        SiloArguments =
            provider == DatabaseProvider.Sqlite
                ? []
                :
                [
                    $"--Storage:Database:Provider={provider}",
                    $"--Storage:Database:ConnectionString={connectionString}",
                ];
    }

    /// <summary>The command-line arguments that make a silo use this kind of database.</summary>
    public IReadOnlyList<string> SiloArguments { get; }

    /// <summary>The CPU time of all of PostgreSQL's processes so far; zero for SQLite, which runs in the caller's process.</summary>
    public TimeSpan ServerProcessorTime =>
        _provider == DatabaseProvider.Sqlite
            ? TimeSpan.Zero
            : ProcessTree.ProcessorTime(
                File.ReadLines(Path.Combine(_folder, "postgres", "postmaster.pid")).First()
            );

    /// <summary>Whether a <see cref="SmokeTest"/> owns it, so that disposing has no effect.</summary>
    public bool IsShared { get; set; }

    public string ConnectionString { get; }

    public ServiceProvider Services { get; }

    /// <exception cref="InvalidOperationException">PostgreSQL didn't start; the message says why.</exception>
    public static Task<BenchDatabase> StartAsync(
        DatabaseProvider provider,
        CancellationToken cancellationToken
    ) =>
        provider == DatabaseProvider.PostgreSql && SmokeTest.Current is { } smokeTest
            ? smokeTest.GetPostgresAsync(cancellationToken)
            : CreateAsync(provider, countsStatements: false, cancellationToken);

    /// <summary>Starts PostgreSQL with the extension <c>pg_stat_statements</c>, which counts the statements.</summary>
    public static Task<BenchDatabase> StartCountingAsync(CancellationToken cancellationToken) =>
        CreateAsync(DatabaseProvider.PostgreSql, countsStatements: true, cancellationToken);

    /// <summary>Runs a statement, and returns the first column of each of its rows.</summary>
    public async Task<List<object>> QueryAsync(
        string sql,
        CancellationToken cancellationToken,
        params (string Name, object Value)[] parameters
    )
    {
        await using var command = Services
            .GetRequiredService<IOrleansDatabase>()
            .DataSource.CreateCommand(sql);
        foreach (var (name, value) in parameters)
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, value);
            command.Parameters.Add(parameter);
        }

        List<object> values = [];
        await using var reader = await command.ExecuteReaderAsync(cancellationToken);
        while (await reader.ReadAsync(cancellationToken))
            values.Add(reader.GetValue(0));
        return values;
    }

    private static async Task<BenchDatabase> CreateAsync(
        DatabaseProvider provider,
        bool countsStatements,
        CancellationToken cancellationToken
    )
    {
        // The database server's user needs access to this path.
        var folder = Path.Combine(Path.GetTempPath(), $"oml-bench-{Guid.NewGuid():N}");
        Directory.CreateDirectory(folder);
        var connection =
            provider == DatabaseProvider.Sqlite
                ? $"Data Source={Path.Combine(folder, "oml.db")}"
                : await StartPostgresAsync(
                    Path.Combine(folder, "postgres"),
                    countsStatements,
                    cancellationToken
                );
        var database = new BenchDatabase(provider, folder, connection);
        await database
            .Services.GetRequiredService<IDatabaseMigrator>()
            .MigrateAsync(cancellationToken);
        if (countsStatements)
            await database.QueryAsync("CREATE EXTENSION pg_stat_statements", cancellationToken);
        return database;
    }

    /// <summary>Returns the size of the device rows and their indexes; on SQLite, of the whole file.</summary>
    public async Task<long> BytesAsync(CancellationToken cancellationToken)
    {
        var source = Services.GetRequiredService<IOrleansDatabase>().DataSource;
        await using var connection = await source.OpenConnectionAsync(cancellationToken);
        await using var command = connection.CreateCommand();
        command.CommandText =
            _provider == DatabaseProvider.Sqlite
                ? "SELECT page_count * page_size FROM pragma_page_count(), pragma_page_size()"
                : "SELECT pg_total_relation_size('oml_federated_device')";
        return Convert.ToInt64(
            await command.ExecuteScalarAsync(cancellationToken),
            CultureInfo.InvariantCulture
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (IsShared)
            return;

        await Services.DisposeAsync();
        if (_provider == DatabaseProvider.PostgreSql)
            await PostgresAsync(CancellationToken.None, "stop", Path.Combine(_folder, "postgres"));
        Directory.Delete(_folder, recursive: true);
    }

    private static async Task<string> StartPostgresAsync(
        string folder,
        bool countsStatements,
        CancellationToken cancellationToken
    )
    {
        var connection = await PostgresAsync(cancellationToken, "start", folder, $"{FreePort()}");
        if (!countsStatements)
            return connection;

        // The server loads the extension only when it starts.
        await PostgresAsync(cancellationToken, "stop", folder);
        await File.AppendAllLinesAsync(
            Path.Combine(folder, "postgresql.conf"),
            ["shared_preload_libraries = 'pg_stat_statements'"],
            cancellationToken
        );
        return await PostgresAsync(cancellationToken, "start", folder, $"{FreePort()}");
    }

    private static async Task<string> PostgresAsync(
        CancellationToken cancellationToken,
        params IReadOnlyList<string> arguments
    )
    {
        using var script = Process.Start(
            new ProcessStartInfo(Path.GetFullPath(Path.Combine("scripts", "postgres")), arguments)
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            }
        )!;
        var output = await script.StandardOutput.ReadToEndAsync(cancellationToken);
        await script.WaitForExitAsync(cancellationToken);
        return script.ExitCode == 0
            ? output.Trim()
            : throw new InvalidOperationException(
                $"scripts/postgres {string.Join(' ', arguments)} ended with {script.ExitCode}."
            );
    }

    public static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
