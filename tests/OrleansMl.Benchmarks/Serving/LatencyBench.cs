using System.Globalization;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>
/// Compares latencies in Prometheus with those measured by callers, up to the response's arrival at the socket. The callers' scheduling delay
/// is reported in the notes.
/// </summary>
internal static class LatencyBench
{
    private const string Metric = "oml_gateway_inference_duration_seconds_bucket";
    private const double Tolerance = 0.1;
    private static readonly double[] Parts = [0.5, 0.99];

    // About 0.1 ms and a few ms per row, dominated by reading the weights.
    private static readonly (string Name, int Hidden)[] Models =
    [
        ("quick", 1_024),
        ("slow", 16_384),
    ];
    private static readonly int[] Callers = [1, 8];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (!Programs.IsInstalled("prometheus"))
            return BenchReport.Skipped("latency", "install the package prometheus");

        var models = Models[..(options.IsSmokeTest ? 1 : Models.Length)];
        var folder = Directory.CreateTempSubdirectory("oml-bench-latency-").FullName;
        try
        {
            await using var silo = await BenchSilo.StartAsync(
                ["gateway", "serve"],
                cancellationToken,
                "--Telemetry:Prometheus",
                "true"
            );
            using var client = new OrleansMlClient(
                new OrleansMlClientOptions { Endpoints = [silo.Url] }
            );
            await using var prometheus = await PrometheusProcess.StartAsync(
                silo.Url,
                folder,
                cancellationToken
            );
            var rows = new List<BenchRow>();
            foreach (var (model, hidden) in models)
            {
                var file = Path.Combine(folder, $"{model}.onnx");
                ServingModels.Write(file, hidden, classes: 10);
                await client.Models.ImportAsync(model, file, cancellationToken: cancellationToken);
            }
            foreach (
                var (model, callers) in models.SelectMany(
                    _ => options.IsSmokeTest ? Callers[..1] : Callers,
                    (m, c) => (m.Name, c)
                )
            )
            {
                var request = LoadRequest.OurBinary(model, rows: 1);
                // JIT warm-up.
                await LoadAsync();
                await prometheus.WaitForScrapeAsync(cancellationToken);
                var rounds = new List<(double? Told, ServingFigures Figures)[]>();
                for (var round = 0; round < options.Rounds; round++)
                    rounds.Add(await MeasureAsync());
                for (var part = 0; part < Parts.Length; part++)
                    rows.Add(
                        Row(
                            $"{model} model, callers: {callers}, p{100 * Parts[part]}",
                            [.. rounds.Select(round => round[part])],
                            isMedian: part == 0
                        )
                    );

                Task<ServingFigures> LoadAsync() =>
                    ServingBench.LoadAsync(
                        [silo.Url],
                        [silo.ProcessId],
                        callers,
                        request,
                        folder,
                        cancellationToken,
                        warmUpSeconds: 0,
                        options.Scale
                    );

                async Task<(double? Told, ServingFigures Figures)[]> MeasureAsync()
                {
                    var began = TimeProvider.System.GetUtcNow();
                    await prometheus.WaitForScrapeAsync(cancellationToken);
                    var figures = await LoadAsync();
                    await prometheus.WaitForScrapeAsync(cancellationToken);
                    // Round up to full seconds; the preceding second had no calls.
                    var ended = TimeProvider.System.GetUtcNow();
                    var seconds = Math.Ceiling((ended - began).TotalSeconds);
                    var told = new (double?, ServingFigures)[Parts.Length];
                    for (var i = 0; i < told.Length; i++)
                        told[i] = (
                            await prometheus.QueryAsync(
                                string.Create(
                                    CultureInfo.InvariantCulture,
                                    $"histogram_quantile({Parts[i]}, sum by (le) (rate({Metric}{{model=\"{model}\"}}[{seconds}s])))"
                                ),
                                ended,
                                cancellationToken
                            ),
                            figures
                        );
                    return told;
                }
            }
            return new BenchReport(BenchReport.DescribeMachine(), rows);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static BenchRow Row(
        string name,
        IReadOnlyList<(double? Told, ServingFigures Figures)> rounds,
        bool isMedian
    )
    {
        double[] told = [.. rounds.Select(round => 1e6 * round.Told ?? double.NaN)];
        double[] arrived =
        [
            .. rounds.Select(r => isMedian ? r.Figures.MedianArrival : r.Figures.SlowestArrival),
        ];
        double[] read = [.. rounds.Select(r => isMedian ? r.Figures.Median : r.Figures.Slowest)];
        double[] ratios = [.. told.Zip(arrived, (ours, theirs) => ours / theirs)];
        var ratio = BenchRow.Median(ratios);
        return new BenchRow(
            name,
            "µs",
            BenchRow.Median(told),
            BenchRow.Median(arrived),
            ratio,
            "within 10 %",
            Math.Abs(ratio - 1) <= Tolerance
        )
        {
            OursSpread = [told.Min(), told.Max()],
            PeerSpread = [arrived.Min(), arrived.Max()],
            Rounds = rounds.Count,
            Note = string.Create(
                CultureInfo.InvariantCulture,
                $"ratios {string.Join(", ", ratios.Select(r => r.ToString("0.00", CultureInfo.InvariantCulture)))}; read by the caller after {BenchRow.Median(read):0} µs"
            ),
        };
    }
}
