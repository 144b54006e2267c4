using System.Diagnostics;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Security;

namespace OrleansMl.Benchmarks.WebConsole;

/// <summary>
/// Measures the CPU time that 100 live pages add to a silo: the overview, a model's page and a running run's page in equal parts, each
/// with a session of its own. Predictions and the run continue throughout, so every page has news at every refresh.
/// </summary>
internal static class OpenPagesPart
{
    private const int PageCount = 100;
    private const string Key = "the key of the console benchmark";
    private const string Model = "sides";

    private static readonly string[] Pages = ["../console", $"models/{Model}", "runs/endless"];

    // Long enough for the pages to settle at the refresh period for their number.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(20);

    public static async Task<IReadOnlyList<BenchRow>> RunAsync(
        BenchOptions options,
        string folder,
        CancellationToken token
    )
    {
        // The silo that a smoke test shares has no keys.
        var key = options.IsSmokeTest ? null : Key;
        var count = options.IsSmokeTest ? Pages.Length : PageCount;
        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            token,
            key is null ? [] : [$"--Security:ApiKeys=root:{ApiKeyText.Digest(key)}"]
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url], ApiKey = key }
        );
        await TrainAsync(client, options, folder, token);

        var window = TimeSpan.FromSeconds(options.IsSmokeTest ? 0.2 : options.Scaled(60, min: 20));
        var (costs, baselines, periods) = (
            new List<double>(),
            new List<double>(),
            new List<double>()
        );
        for (var round = 0; round < options.Rounds; round++)
        {
            var (withPages, updates) = await MeasureOpenAsync(
                silo,
                client,
                key,
                count,
                window,
                token
            );
            await MeasureAsync(silo, client, Shorter(TimeSpan.FromSeconds(5), window), token);
            baselines.Add(await MeasureAsync(silo, client, window, token));
            costs.Add(withPages - baselines[^1]);
            periods.Add(window.TotalSeconds * count / updates);
        }

        await client.Runs.CancelAsync(new TrainingRunId("endless"), token);
        return
        [
            BenchRow.Below(
                $"{count} open pages",
                "% of a core",
                costs,
                5,
                $"in addition to {BenchRow.Median(baselines):0.0}% without pages"
            ),
            BenchRow.Below("time between a page's updates", "s", periods, 15),
        ];
    }

    private static async Task<(double Percent, int Updates)> MeasureOpenAsync(
        BenchSilo silo,
        OrleansMlClient client,
        string? key,
        int count,
        TimeSpan window,
        CancellationToken token
    )
    {
        List<LivePage> pages = [.. Enumerable.Range(0, count).Select(_ => new LivePage(silo.Url))];
        try
        {
            foreach (var (index, page) in pages.Index())
                await page.OpenAsync(Pages[index % Pages.Length], key, token);
            await MeasureAsync(silo, client, Shorter(Settling, window), token);

            var before = pages.ConvertAll(page => page.Updates);
            var percent = await MeasureAsync(silo, client, window, token);
            var updates = pages.Zip(before, (page, earlier) => page.Updates - earlier).ToList();
            foreach (var (index, page) in pages.Index())
                await RequireUpdateAsync(page, before[index], Pages[index % Pages.Length], token);
            return (percent, updates.Sum());
        }
        finally
        {
            foreach (var page in pages)
                await page.DisposeAsync();
        }
    }

    /// <summary>Checks that a page is live. After a short window, its next update may still be to come.</summary>
    private static async Task RequireUpdateAsync(
        LivePage page,
        int earlier,
        string name,
        CancellationToken token
    )
    {
        for (var clock = Stopwatch.StartNew(); page.Updates == earlier; )
        {
            if (clock.Elapsed > TimeSpan.FromMinutes(2))
                throw new InvalidOperationException($"The page {name} was not live.");
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, token);
        }
    }

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    /// <summary>Sends ten predictions per second for a while, and returns the silo's CPU use in percent of a core.</summary>
    private static async Task<double> MeasureAsync(
        BenchSilo silo,
        OrleansMlClient client,
        TimeSpan duration,
        CancellationToken token
    )
    {
        var (before, clock) = (silo.ProcessorTime, Stopwatch.StartNew());
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (clock.Elapsed < duration && await timer.WaitForNextTickAsync(token))
            await client
                .Model(Model)
                .PredictAsync([new Dictionary<string, object?> { ["x"] = 7 }], token);

        return 100 * ((silo.ProcessorTime - before) / clock.Elapsed);
    }

    private static async Task TrainAsync(
        OrleansMlClient client,
        BenchOptions options,
        string folder,
        CancellationToken token
    )
    {
        var file = Path.Combine(folder, "sides.csv");
        var count = options.IsSmokeTest ? 100 : 20_000;
        var rows = Enumerable
            .Range(0, count)
            .Select(row => $"{row},{(row < count / 2 ? "left" : "right")}");
        await File.WriteAllLinesAsync(file, rows.Prepend("x,side"), token);
        await client.Datasets.ImportAsync(Model, [file], cancellationToken: token);

        await client.Runs.SubmitAsync(
            Config(epochs: 1, batchSize: 256),
            new TrainingRunId("first"),
            token
        );
        await client.Runs.WaitAsync(new TrainingRunId("first"), token);
        // In a smoke test the run stays in the queue, where it costs nothing.
        var placement = options.IsSmokeTest ? "\ncompute: { labels: { pool: absent } }" : "";
        await client.Runs.SubmitAsync(
            Config(epochs: 10_000, batchSize: 1) + placement,
            new TrainingRunId("endless"),
            token
        );

        static string Config(int epochs, int batchSize) =>
            $$"""
                model: {{Model}}
                dataset: {{Model}}@1
                input_features: [{ name: x, type: number }]
                output_features: [{ name: side, type: category }]
                combiner: { type: concat, hidden: [64, 64] }
                trainer: { epochs: {{epochs}}, batch_size: {{batchSize}}, log_every_steps: 10000 }
                """;
    }
}
