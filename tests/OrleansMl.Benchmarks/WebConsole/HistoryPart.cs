using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Serving;
using OrleansMl.Client;
using OrleansMl.Contracts.History;

namespace OrleansMl.Benchmarks.WebConsole;

/// <summary>Measures what the history of metrics costs: two silos, with it on and off, serve the same load in turns.</summary>
internal static class HistoryPart
{
    private const string Model = "small";
    private const int Callers = 64;
    private const int WarmUps = 3;
    private const double Limit = 1.02;

    // Together they last one sample period, so that every round pays for a sample.
    private const int WindowsPerRound = 6;

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var file = Path.Combine(folder, "small.onnx");
        ServingModels.Write(file, hidden: 128, classes: 10);
        await using var on = await StartAsync(
            "--OrleansMl:History:Enabled=true",
            cancellationToken
        );
        await using var off = options.IsSmokeTest
            ? on
            : await StartAsync("--OrleansMl:History:Enabled=false", cancellationToken);
        foreach (var silo in new[] { on, off })
        {
            using var client = new OrleansMlClient(silo.Url.ToString());
            await client.Models.ImportAsync(Model, file, cancellationToken: cancellationToken);
            for (var window = 0; window < WarmUps * options.Scale; window++)
                await LoadAsync(silo, options, folder, cancellationToken);
        }

        var (with, without) = (new List<double>(), new List<double>());
        for (var round = 0; round < options.Rounds; round++)
        {
            var windows = new List<(BenchSilo Silo, double Cost)>();
            for (var window = 0; window < WindowsPerRound * options.Scale; window++)
            {
                // The order alternates, so that a change in the machine's speed affects both.
                foreach (var silo in window % 2 == 0 ? new[] { on, off } : [off, on])
                    windows.Add((silo, await LoadAsync(silo, options, folder, cancellationToken)));
            }
            with.Add(windows.Where(each => each.Silo == on).Average(each => each.Cost));
            without.Add(windows.Where(each => each.Silo == off).Average(each => each.Cost));
        }

        var idle = await MeasureIdleAsync(
            on,
            off,
            TimeSpan.FromSeconds(options.Scaled(60, min: options.IsSmokeTest ? 1 : 20)),
            cancellationToken
        );
        await RequireRecordedAsync(on, cancellationToken);
        return
        [
            BenchRow.Against(
                "history on / off: CPU per prediction",
                "µs",
                with,
                without,
                largerIsBetter: false,
                limit: Limit
            ),
            idle,
        ];
    }

    private static Task<BenchSilo> StartAsync(
        string setting,
        CancellationToken cancellationToken
    ) => BenchSilo.StartAsync(["gateway", "serve"], cancellationToken, setting);

    private static async Task<double> LoadAsync(
        BenchSilo silo,
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var figures = await ServingBench.LoadAsync(
            [silo.Url],
            [silo.ProcessId],
            Callers,
            ServingBench.OneRow,
            folder,
            cancellationToken,
            scale: options.IsSmokeTest ? options.Scale : 1
        );
        return figures.Processor;
    }

    private static async Task RequireRecordedAsync(
        BenchSilo silo,
        CancellationToken cancellationToken
    )
    {
        using var client = new OrleansMlClient(silo.Url.ToString());
        // A short run can end before the silo's next sample.
        for (var second = 0; second < 120; second++)
        {
            var histories = await client.HistoryAsync(
                HistoryScope.Model,
                Model,
                cancellationToken: cancellationToken
            );
            if (histories.Any(history => history.Find(HistoryMetrics.Requests)?.Overall > 0))
                return;
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancellationToken);
        }

        throw new InvalidOperationException("The silo with history recorded no requests.");
    }

    private static async Task<BenchRow> MeasureIdleAsync(
        BenchSilo on,
        BenchSilo off,
        TimeSpan duration,
        CancellationToken cancellationToken
    )
    {
        var before = on.ProcessorTime - off.ProcessorTime;
        await Task.Delay(duration, TimeProvider.System, cancellationToken);
        var extra = on.ProcessorTime - off.ProcessorTime - before;
        return BenchRow.Below(
            "history: added CPU of an idle silo",
            "% of a core",
            [100 * (extra / duration)],
            0.5
        );
    }
}
