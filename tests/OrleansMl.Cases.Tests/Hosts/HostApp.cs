using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using OrleansMl.Client;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Cases.Tests.Hosts;

/// <summary>A process of tests/OrleansMl.HostApp, which trains the model <c>fares</c> in a startup task.</summary>
internal sealed class HostApp : IAsyncDisposable
{
    private const string Model = "fares";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-host-");
    private readonly ConcurrentQueue<string> _log = new();
    private readonly TaskCompletionSource _started = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly Process _process;
    private readonly string _locale;

    /// <param name="database">A connection string of PostgreSQL; null for SQLite.</param>
    /// <param name="release">The release of a shop that runs instead, in one cluster with all others on its database.</param>
    public HostApp(string culture, string zone, string? database = null, int? release = null)
    {
        _locale = $"{culture} {zone}";
        Http = new() { BaseAddress = new($"http://127.0.0.1:{PostgresServer.FreePort()}") };
        Client = new(new() { Endpoints = [Address] });

        var output = Path.GetRelativePath(
            Path.Combine(TestScript.Root, "tests", "OrleansMl.Cases.Tests"),
            AppContext.BaseDirectory
        );
        var program = Path.Combine(
            TestScript.Root,
            "tests",
            "OrleansMl.HostApp",
            output,
            "OrleansMl.HostApp"
        );
        string[] arguments =
        [
            $"--urls={Http.BaseAddress}",
            $"--SiloPort={PostgresServer.FreePort()}",
            $"--GatewayPort={OrleansPort}",
            "--OrleansMl:Reports:Automatic=false",
            .. database is null ? (string[])[] : [$"--OrleansMl:ConnectionString={database}"],
            .. release is null ? (string[])[] : [$"--Release={release}"],
        ];
        var start = CreateStartInfo(program, arguments, culture, zone);
        start.WorkingDirectory = _folder.FullName;

        _process = Process.Start(start)!;
        _process.OutputDataReceived += Record;
        _process.ErrorDataReceived += Record;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public HttpClient Http { get; }

    public OrleansMlClient Client { get; }

    public Uri Address => new(Http.BaseAddress!, "/ml/");

    public int OrleansPort { get; } = PostgresServer.FreePort();

    public string Log => string.Join('\n', _log);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Describes a .NET process in a culture and a time zone, whatever its build says about globalization.</summary>
    public static ProcessStartInfo CreateStartInfo(
        string program,
        string[] arguments,
        string culture,
        string zone
    ) =>
        new(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["LC_ALL"] = $"{culture.Replace('-', '_')}.UTF-8",
                ["TZ"] = zone,
                ["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "false",
            },
        };

    /// <summary>Waits until the application has started, and returns false if it exited instead.</summary>
    public async Task<bool> TryStartAsync()
    {
        await await Task.WhenAny(_started.Task, _process.WaitForExitAsync(Token));
        return _started.Task.IsCompleted;
    }

    public async Task StartAsync()
    {
        Assert.True(await TryStartAsync(), Log);
        Assert.Equal(_locale, await Http.GetStringAsync("/locale", Token));
    }

    /// <summary>
    /// Predicts 100 trips, and reports half of the outcomes before their predictions are stored and half afterward. Checks the live
    /// error against the one that the results have, and returns the predictions.
    /// </summary>
    public async Task<double[]> PredictAndCheckQualityAsync()
    {
        using var response = await Http.PostAsync("/trips", content: null, Token);
        Assert.True(response.IsSuccessStatusCode, Log);
        var trips = (await response.Content.ReadFromJsonAsync<PredictedTrip[]>(Token))!;
        OutcomeReport[] later =
        [
            .. trips
                .Where(trip => !trip.IsReported)
                .Select(trip => new OutcomeReport { Prediction = trip.Id, Actual = trip.Actual }),
        ];
        Assert.Equal(trips.Length / 2, later.Length);
        Assert.Contains(trips, trip => trip is { IsReported: true, Actual: < 0 });

        await WaitForOutcomesAsync(trips.Length - later.Length);
        await Client.Models.SendFeedbackAsync(Model, later, Token);
        var quality = await WaitForOutcomesAsync(trips.Length);

        Assert.Equal(
            trips.Average(trip => Math.Abs(trip.Predicted - trip.Actual)),
            quality
                .Metrics.Single(metric => metric.Measure is WatchMeasure.MeanAbsoluteError)
                .Value,
            1e-5
        );
        return [.. trips.Select(trip => trip.Predicted)];
    }

    /// <summary>Lets a release of the shop leave its cluster.</summary>
    public async Task StopAsync()
    {
        using var response = await Http.PostAsync("/stop", content: null, Token);
        await _process.WaitForExitAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        Client.Dispose();
        Http.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<QualityReport> WaitForOutcomesAsync(int count)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (true)
        {
            Assert.DoesNotContain("could not be stored", Log, StringComparison.Ordinal);
            var watch = await Client.Models.GetWatchAsync(Model, Token);
            if (watch.Quality is [{ Total: var total }, ..] && total.Outcomes >= count)
                return total;

            await timer.WaitForNextTickAsync(Token);
        }
    }

    private void Record(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is null)
            return;

        _log.Enqueue(line.Data);
        if (line.Data.Contains("Application started", StringComparison.Ordinal))
            _started.TrySetResult();
    }

    private sealed record PredictedTrip(
        PredictionId Id,
        double Predicted,
        double Actual,
        bool IsReported
    );
}
