using System.Diagnostics;
using Npgsql;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>A real PgBouncer (Debian: pgbouncer) with default settings. Tests are skipped if it is not installed.</summary>
internal sealed class PgBouncer : IAsyncDisposable
{
    private static readonly string Program = Environment.GetEnvironmentVariable("OML_PGBOUNCER")
        ?? "/usr/sbin/pgbouncer";

    private readonly string _folder;
    private readonly Process _process;

    private PgBouncer(string folder, Process process, string connectionString)
    {
        _folder = folder;
        _process = process;
        ConnectionString = connectionString;
    }

    public string ConnectionString { get; }

    /// <param name="server">The server's connection string.</param>
    /// <param name="mode"><c>session</c> or <c>transaction</c>.</param>
    public static async Task<PgBouncer> StartAsync(string server, string mode, string more = "")
    {
        Assert.SkipUnless(File.Exists(Program), "pgbouncer is not installed.");
        var target = new NpgsqlConnectionStringBuilder(server);
        var port = PostgresServer.FreePort();
        var folder = Directory.CreateTempSubdirectory("oml-pgbouncer-").FullName;
        var file = Path.Combine(folder, "pgbouncer.ini");
        await File.WriteAllTextAsync(
            file,
            $"""
            [databases]
            * = host={target.Host} port={target.Port} user={target.Username}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            auth_type = any
            pool_mode = {mode}
            {more}
            """,
            TestContext.Current.CancellationToken
        );
        // PgBouncer will not run as root.
        string[] user = Environment.UserName == "root" ? ["-u", "nobody"] : [];
        var process = Process.Start(
            new ProcessStartInfo(Program, [.. user, file])
            {
                UseShellExecute = false,
                RedirectStandardError = true,
            }
        )!;
        string? line;
        do
        {
            line = await process.StandardError.ReadLineAsync(CancellationToken.None);
            Assert.SkipWhen(
                line?.Contains("pgbouncer/max_prepared_statements", StringComparison.Ordinal)
                    is true,
                "Prepared statements need pgbouncer 1.21 or later; set OML_PGBOUNCER to its path."
            );
            if (line is null)
                throw new InvalidOperationException("pgbouncer ended before it listened.");
        } while (!line.Contains("process up", StringComparison.Ordinal));
        // Drain the log: a full pipe would block the server.
        _ = process.StandardError.BaseStream.CopyToAsync(Stream.Null, CancellationToken.None);
        (target.Host, target.Port) = ("127.0.0.1", port);
        return new PgBouncer(folder, process, target.ConnectionString);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
