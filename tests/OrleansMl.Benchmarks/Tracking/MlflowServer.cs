using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace OrleansMl.Benchmarks.Tracking;

/// <summary>MLflow's own server with one worker and SQLite, run by the Python of <c>--python</c>.</summary>
internal sealed class MlflowServer(Process process, string folder, Uri url) : IAsyncDisposable
{
    public Uri Url => url;

    public string Database => Path.Combine(folder, "mlflow.db");

    public string Version { get; private set; } = "";

    /// <exception cref="InvalidOperationException">The server exited; the message has its last lines.</exception>
    public static async Task<MlflowServer> StartAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var (folder, port) = (Directory.CreateTempSubdirectory("oml-bench-").FullName, FreePort());
        var python = File.Exists(options.Python)
            ? Path.GetFullPath(options.Python)
            : options.Python;
        var command =
            $"exec \"$0\" -m mlflow server --backend-store-uri sqlite:///mlflow.db --host 127.0.0.1 --port {port} --workers 1 >server.log 2>&1";
        var start = new ProcessStartInfo("/bin/sh", ["-c", command, python])
        {
            WorkingDirectory = folder,
        };
        start.Environment["MLFLOW_DISABLE_TELEMETRY"] = "true";
        start.Environment["DO_NOT_TRACK"] = "1";
        start.Environment["MLFLOW_SERVER_ENABLE_JOB_EXECUTION"] = "false";

        var server = new MlflowServer(
            Process.Start(start)!,
            folder,
            new Uri($"http://127.0.0.1:{port}")
        );
        try
        {
            await server.WaitAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        process.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromMinutes(5) };
        while (!process.HasExited)
        {
            try
            {
                Version = await http.GetStringAsync(new Uri(url, "/version"), cancellationToken);
                return;
            }
            catch (HttpRequestException)
            {
                await Task.Delay(
                    TimeSpan.FromMilliseconds(500),
                    TimeProvider.System,
                    cancellationToken
                );
            }
        }

        var log = File.ReadLines(Path.Combine(folder, "server.log")).TakeLast(10);
        throw new InvalidOperationException(
            $"MLflow's server did not start. Name a Python that has MLflow 3.10 with --python.\n{string.Join('\n', log)}"
        );
    }
}
