using System.Diagnostics;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Trust;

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
        await using var silo = await BenchSilo.StartAsync(
            ["gateway", "serve", "train"],
            token,
            $"--Security:ApiKeys=root:{ApiKeyText.Digest(Key)}"
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url], ApiKey = Key }
        );
        await TrainAsync(client, folder, token);

        var window = TimeSpan.FromSeconds(Math.Max(20, 60 * options.Scale));
        var (costs, baselines, periods) = (
            new List<double>(),
            new List<double>(),
            new List<double>()
        );
        for (var round = 0; round < options.Rounds; round++)
        {
            var (withPages, updates) = await MeasureOpenAsync(silo, client, window, token);
            await MeasureAsync(silo, client, TimeSpan.FromSeconds(5), token);
            baselines.Add(await MeasureAsync(silo, client, window, token));
            costs.Add(withPages - baselines[^1]);
            periods.Add(window.TotalSeconds * PageCount / updates);
        }

        await client.Runs.CancelAsync(new TrainingRunId("endless"), token);
        return
        [
            BenchRow.Below(
                $"{PageCount} open pages",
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
        TimeSpan window,
        CancellationToken token
    )
    {
        List<LivePage> pages =
        [
            .. Enumerable.Range(0, PageCount).Select(_ => new LivePage(silo.Url)),
        ];
        try
        {
            foreach (var (index, page) in pages.Index())
                await page.OpenAsync(Pages[index % Pages.Length], Key, token);
            await MeasureAsync(silo, client, Settling, token);

            var before = pages.ConvertAll(page => page.Updates);
            var percent = await MeasureAsync(silo, client, window, token);
            var updates = pages.Zip(before, (page, earlier) => page.Updates - earlier).ToList();
            return updates.IndexOf(0) is >= 0 and var still
                ? throw new InvalidOperationException(
                    $"The page {Pages[still % Pages.Length]} was not live."
                )
                : (percent, updates.Sum());
        }
        finally
        {
            foreach (var page in pages)
                await page.DisposeAsync();
        }
    }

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
        string folder,
        CancellationToken token
    )
    {
        var file = Path.Combine(folder, "sides.csv");
        var rows = Enumerable
            .Range(0, 20_000)
            .Select(row => $"{row},{(row < 10_000 ? "left" : "right")}");
        await File.WriteAllLinesAsync(file, rows.Prepend("x,side"), token);
        await client.Datasets.ImportAsync(Model, [file], cancellationToken: token);

        await client.Runs.SubmitAsync(
            Config(epochs: 1, batchSize: 256),
            new TrainingRunId("first"),
            token
        );
        await client.Runs.WaitAsync(new TrainingRunId("first"), token);
        await client.Runs.SubmitAsync(
            Config(epochs: 10_000, batchSize: 1),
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
                trainer: { epochs: {{epochs}}, batch_size: {{batchSize}}, log_every_steps: 500 }
                """;
    }
}
