using System.Globalization;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Reports;
using OrleansMl.Client;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>
/// Compares the server's CPU time, latency and throughput with those of a plain ASP.NET Core service that runs the same model.
/// The load comes from a separate process, and the two servers take turns. <c>--only</c> selects one part, and <c>--scale</c> shortens each turn.
/// </summary>
internal static class ServingBench
{
    private const double Seconds = 2.5;
    private const int WarmUpTurns = 5;
    private const string Small = "small";
    private const string Large = "large";
    private const string TwoSilos = "two-silos";

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var all = Cases();
        var cases = all.FindAll(each => (options.Only ?? each.Name) == each.Name);
        var hasTwoSilos = options.Only is null or TwoSilos;
        var hasLowerBound = options.Only is null or LowerBound.Name;
        if (cases.Count == 0 && !hasTwoSilos && !hasLowerBound)
            return ReportsBench.UnknownPart(
                options.Only!,
                [.. all.Select(each => each.Name), TwoSilos, LowerBound.Name]
            );

        var folder = Directory.CreateTempSubdirectory("oml-bench-serving-").FullName;
        try
        {
            var small = Path.Combine(folder, "small.onnx");
            ServingModels.Write(small, hidden: 128, classes: 10);
            if (cases.Count > 0)
                await MeasureAsync(cases, options, small, folder, cancellationToken);

            List<BenchRow> rows = [.. cases.SelectMany(each => each.Rows(each))];
            if (hasTwoSilos)
                rows.Add(await SiloPairs.MeasureAsync(options, small, folder, cancellationToken));
            if (hasLowerBound)
                rows.AddRange(
                    await LowerBound.MeasureAsync(options, small, folder, cancellationToken)
                );
            return new BenchReport(BenchReport.DescribeMachine(), rows);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Runs the load generator once.</summary>
    public static async Task<ServingFigures> LoadAsync(
        IEnumerable<Uri> urls,
        IEnumerable<int> processes,
        int callers,
        byte[] request,
        string folder,
        CancellationToken cancellationToken,
        double warmUpSeconds = 1,
        double scale = 1
    )
    {
        var file = Path.Combine(folder, "request");
        await File.WriteAllBytesAsync(file, request, cancellationToken);
        var result = await Measurement.RunSelfAsync(
            [
                "serving-load",
                string.Join(',', urls.Select(url => url.Port)),
                callers.ToString(CultureInfo.InvariantCulture),
                (Seconds * scale).ToString(CultureInfo.InvariantCulture),
                file,
                string.Join(',', processes),
                (warmUpSeconds * scale).ToString(CultureInfo.InvariantCulture),
            ],
            new Dictionary<string, string>(),
            cancellationToken
        );
        return new ServingFigures(
            result.GetProperty("per_second").GetDouble(),
            result.GetProperty("cpu_us").GetDouble(),
            result.GetProperty("p50_us").GetDouble()
        )
        {
            Requests = result.GetProperty("requests").GetInt32(),
            Slowest = result.GetProperty("p99_us").GetDouble(),
            SlowestArrival = result.GetProperty("arrived_p99_us").GetDouble(),
            MedianArrival = result.GetProperty("arrived_p50_us").GetDouble(),
        };
    }

    public static byte[] OneRow => LoadRequest.OurBinary(Small, 1);

    private static List<ServingCase> Cases() =>
        [
            new("one-row", 1, OneRow, LoadRequest.PeerBinary(Small, 1), load =>
                [
                    Row("binary, 1 row: server CPU a request", "µs", load, f => f.Processor, 1) with
                    {
                        Goal = "none",
                        Met = true,
                    },
                    Row("binary, 1 row, 1 caller: p50", "µs", load, f => f.Median, 1) with
                    {
                        Goal = "none",
                        Met = true,
                    },
                ]
            ),
            new(
                "json",
                1,
                LoadRequest.Json($"/v2/models/{Small}/infer", 1),
                LoadRequest.Json($"/json/{Small}", 1),
                load =>
                    [
                        Row(
                            "JSON, 784 floats: server CPU a request",
                            "µs",
                            load,
                            f => f.Processor,
                            0.5
                        ),
                    ]
            ),
            new(
                "rows",
                1,
                LoadRequest.OurBinary(Small, 32),
                LoadRequest.PeerBinary(Small, 32),
                load =>
                    [
                        Row(
                            "binary, 32 rows: server CPU a request",
                            "µs",
                            load,
                            f => f.Processor,
                            0.9
                        ),
                    ]
            ),
            new(
                "large",
                32,
                LoadRequest.OurBinary(Large, 1),
                LoadRequest.PeerBinary(Large, 1),
                load => [Row("784-2048-1000, 32 callers", "1/s", load, f => f.PerSecond, 2.5, true)]
            ),
            new("many", 64, OneRow, LoadRequest.PeerBinary(Small, 1), load =>
                [Row("784-128-10, 64 callers", "1/s", load, f => f.PerSecond, 1.3, true)]
            ),
        ];

    private static async Task MeasureAsync(
        List<ServingCase> cases,
        BenchOptions options,
        string small,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var large = Path.Combine(folder, "large.onnx");
        ServingModels.Write(large, hidden: 2048, classes: 1000);
        await using var silo = await BenchSilo.StartAsync(["gateway", "serve"], cancellationToken);
        await ImportAsync(silo, small, large, cancellationToken);
        await using var peer = await PeerProcess.StartAsync(
            [$"{Small}={small}", $"{Large}={large}"],
            cancellationToken
        );

        // Both sides' code is compiled in full before anything counts, which takes as long for one case as for all.
        for (var turn = 0; turn < WarmUpTurns && !options.IsSmokeTest; turn++)
            await MeasureRoundAsync(
                cases[turn % cases.Count],
                0,
                options.Scale,
                silo,
                peer,
                folder,
                cancellationToken
            );
        foreach (var each in cases)
            each.Forget();

        for (var round = 0; round < options.Rounds; round++)
        {
            foreach (var each in cases)
                await MeasureRoundAsync(
                    each,
                    round,
                    options.Scale,
                    silo,
                    peer,
                    folder,
                    cancellationToken
                );
        }
    }

    private static async Task MeasureRoundAsync(
        ServingCase load,
        int round,
        double scale,
        BenchSilo silo,
        PeerProcess peer,
        string folder,
        CancellationToken cancellationToken
    )
    {
        // Alternate which side runs first, to avoid order bias.
        foreach (var isOurs in round % 2 == 0 ? [true, false] : (bool[])[false, true])
        {
            var (url, process) = isOurs ? (silo.Url, silo.ProcessId) : (peer.Url, peer.ProcessId);
            var figures = await LoadAsync(
                [url],
                [process],
                load.Callers,
                isOurs ? load.Ours : load.Peer,
                folder,
                cancellationToken,
                scale: scale
            );
            (isOurs ? load.OurRounds : load.PeerRounds).Add(figures);
            Console.Error.WriteLine(
                $"{load.Name} {(isOurs ? "ours" : "peer")}: {figures.Processor:0.0} µs CPU, p50 {figures.Median:0.0} µs, {figures.PerSecond:0}/s"
            );
        }
    }

    private static BenchRow Row(
        string name,
        string unit,
        ServingCase load,
        Func<ServingFigures, double> figure,
        double limit,
        bool isLargerBetter = false
    ) =>
        BenchRow.Against(
            name,
            unit,
            [.. load.OurRounds.Select(figure)],
            [.. load.PeerRounds.Select(figure)],
            isLargerBetter,
            limit: limit
        );

    private static async Task ImportAsync(
        BenchSilo silo,
        string small,
        string large,
        CancellationToken cancellationToken
    )
    {
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Url] }
        );
        await client.Models.ImportAsync(Small, small, cancellationToken: cancellationToken);
        await client.Models.ImportAsync(Large, large, cancellationToken: cancellationToken);
    }
}
