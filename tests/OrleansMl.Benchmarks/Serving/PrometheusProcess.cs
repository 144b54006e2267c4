using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>Prometheus (Debian package <c>prometheus</c>) in a process of its own, which reads a silo's metrics each second.</summary>
internal sealed class PrometheusProcess : IAsyncDisposable
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);

    private readonly Process _process;
    private readonly HttpClient _http;

    private PrometheusProcess(Process process, Uri url)
    {
        _process = process;
        _http = new HttpClient { BaseAddress = url };
    }

    /// <summary>Starts it, and waits until it has read the silo's metrics.</summary>
    /// <exception cref="InvalidOperationException">It is not installed, or ended.</exception>
    public static async Task<PrometheusProcess> StartAsync(
        Uri silo,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var config = Path.Combine(folder, "prometheus.yml");
        await File.WriteAllTextAsync(
            config,
            $"""
            global: {"{"} scrape_interval: 1s {"}"}
            scrape_configs:
              - job_name: silo
                static_configs: [{"{"} targets: ["{silo.Authority}"] {"}"}]
            """,
            cancellationToken
        );
        var address = $"127.0.0.1:{FreePort()}";
        var log = Path.Combine(folder, "prometheus.log");
        var start = new ProcessStartInfo(
            "/bin/sh",
            [
                "-c",
                "exec prometheus \"$@\" >\"$0\" 2>&1",
                log,
                $"--config.file={config}",
                $"--storage.tsdb.path={Path.Combine(folder, "prometheus")}",
                $"--web.listen-address={address}",
            ]
        );
        var prometheus = new PrometheusProcess(Process.Start(start)!, new Uri($"http://{address}"));
        try
        {
            await prometheus.WaitForScrapeAsync(cancellationToken);
            return prometheus;
        }
        catch (InvalidOperationException e)
        {
            var last = File.Exists(log) ? File.ReadLines(log).LastOrDefault() : null;
            await prometheus.DisposeAsync();
            throw new InvalidOperationException($"{e.Message} {last}", e);
        }
    }

    /// <summary>Waits for the next scrape.</summary>
    public async Task WaitForScrapeAsync(CancellationToken cancellationToken)
    {
        var since = Seconds(TimeProvider.System.GetUtcNow());
        using var timer = new PeriodicTimer(Look);
        do
        {
            if (_process.HasExited)
                throw new InvalidOperationException(
                    $"Prometheus ended with {_process.ExitCode}; Debian's package prometheus has it."
                );
            try
            {
                var now = TimeProvider.System.GetUtcNow();
                if (await QueryAsync("timestamp(up == 1)", now, cancellationToken) > since)
                    return;
            }
            catch (HttpRequestException)
            {
                // It does not listen yet, or is not ready.
            }
        } while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    /// <summary>Evaluates an instant query.</summary>
    /// <returns>The value of its only series; null without one.</returns>
    public async Task<double?> QueryAsync(
        string query,
        DateTimeOffset at,
        CancellationToken cancellationToken
    )
    {
        var answer = await _http.GetFromJsonAsync<JsonElement>(
            string.Create(
                CultureInfo.InvariantCulture,
                $"/api/v1/query?query={Uri.EscapeDataString(query)}&time={Seconds(at):0.000}"
            ),
            cancellationToken
        );
        var result = answer.GetProperty("data").GetProperty("result");
        return result.GetArrayLength() == 0
            ? null
            : double.Parse(
                result.EnumerateArray().Single().GetProperty("value")[1].GetString()!,
                CultureInfo.InvariantCulture
            );
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (!_process.HasExited)
            _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    /// <summary>Seconds since 1970, as Prometheus counts.</summary>
    private static double Seconds(DateTimeOffset time) =>
        (time - DateTimeOffset.UnixEpoch).TotalSeconds;

    private static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
