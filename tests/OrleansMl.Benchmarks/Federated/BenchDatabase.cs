using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Benchmarks.Operations;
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
        var options = new StorageOptions();
        options.Database.Provider = provider;
        options.Database.ConnectionString = connectionString;
        options.Artifacts.Path = Path.Combine(folder, "artifacts");
        Services = new ServiceCollection()
            .AddLogging()
            .AddOrleansMlStorage(options)
            .BuildServiceProvider();
        SiloArguments =
        [
            $"--Storage:Database:Provider={provider}",
            $"--Storage:Database:ConnectionString={connectionString}",
        ];
    }

    /// <summary>The command-line arguments that make a silo use this database.</summary>
    public IReadOnlyList<string> SiloArguments { get; }

    /// <summary>The CPU time of all of PostgreSQL's processes so far; zero for SQLite, which runs in the caller's process.</summary>
    public TimeSpan ServerProcessorTime =>
        _provider == DatabaseProvider.Sqlite
            ? TimeSpan.Zero
            : ProcessTree.ProcessorTime(
                File.ReadLines(Path.Combine(_folder, "postgres", "postmaster.pid")).First()
            );

    /// <summary>The storage.</summary>
    public ServiceProvider Services { get; }

    /// <summary>Makes one.</summary>
    /// <exception cref="InvalidOperationException">PostgreSQL didn't start; the message says why.</exception>
    public static async Task<BenchDatabase> StartAsync(
        DatabaseProvider provider,
        CancellationToken cancellationToken
    )
    {
        // The server's user must be able to get there.
        var folder = Path.Combine(Path.GetTempPath(), $"oml-bench-{Guid.NewGuid():N}");
        Directory.CreateDirectory(folder);
        var connection =
            provider == DatabaseProvider.Sqlite
                ? $"Data Source={Path.Combine(folder, "oml.db")}"
                : await PostgresAsync(
                    cancellationToken,
                    "start",
                    Path.Combine(folder, "postgres"),
                    FreePort().ToString(CultureInfo.InvariantCulture)
                );
        var database = new BenchDatabase(provider, folder, connection);
        await database
            .Services.GetRequiredService<IDatabaseMigrator>()
            .MigrateAsync(cancellationToken);
        return database;
    }

    /// <summary>What the devices take, with their indexes; on SQLite what the whole file takes.</summary>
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
        await Services.DisposeAsync();
        if (_provider == DatabaseProvider.PostgreSql)
            await PostgresAsync(CancellationToken.None, "stop", Path.Combine(_folder, "postgres"));
        Directory.Delete(_folder, recursive: true);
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

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
