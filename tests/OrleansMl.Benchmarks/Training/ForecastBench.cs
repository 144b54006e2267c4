using System.Diagnostics;
using OrleansMl.Benchmarks.Operations;

namespace OrleansMl.Benchmarks.Training;

/// <summary>
/// Compares one LightGBM model of M4's hourly series with mlforecast's, scores the intervals of intermittent series, and measures how
/// a run grows with the number of series. <c>--data</c> holds the files, and <c>--only</c> is <c>m4</c>, <c>intermittent</c> or <c>scale</c>.
/// </summary>
internal static class ForecastBench
{
    private const int ScaleLength = 100;
    private const int ScaleHorizon = 8;
    private const int Growth = 10;

    private static readonly int[] Lags =
    [
        .. Enumerable.Range(1, 24),
        .. Enumerable.Range(2, 6).Select(day => 24 * day),
    ];

    private static readonly (
        string File,
        int Horizon,
        Func<DateTime, int, DateTime> Step
    )[] Intermittent =
    [
        ("carparts.csv", 12, (time, months) => time.AddMonths(months)),
        ("raf.csv", 12, (time, months) => time.AddMonths(months)),
        ("online-retail.csv", 28, (time, days) => time.AddDays(days)),
    ];

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (!OperatingSystem.IsLinux())
            return BenchReport.Skipped("forecast", "it needs Linux to measure the silo's workers");

        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                .. options.Only is null or "m4"
                    ? await CompareAsync(options, cancellationToken)
                    : [],
                .. options.Only is null or "intermittent"
                    ? await ScoreIntervalsAsync(options, cancellationToken)
                    : [],
                .. options.Only is null or "scale"
                    ? await ScaleAsync(options, cancellationToken)
                    : [],
            ]
        );
    }

    private static async Task<BenchRow[]> CompareAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        const string Name = "M4 hourly, one LightGBM model, beside mlforecast";
        var (train, test) = (
            Path.Combine(options.Data, "Hourly-train.csv"),
            Path.Combine(options.Data, "Hourly-test.csv")
        );
        if (!File.Exists(train) || !File.Exists(test))
            return
            [
                BenchRow.Skipped(
                    Name,
                    "name a folder with Hourly-train.csv and Hourly-test.csv with --data"
                ),
            ];
        if (
            await PythonPeer.FindProblemAsync(
                options,
                ["mlforecast", "lightgbm"],
                cancellationToken
            ) is
            { } problem
        )
            return [BenchRow.Skipped(Name, problem)];

        var series = ForecastSeries.ReadM4(train, test);
        await using var silo = await BenchSilo.StartAsync(BenchSilo.AllRoles, cancellationToken);
        var (past, output) = (
            Path.Combine(silo.Folder, "past.csv"),
            Path.Combine(silo.Folder, "output.csv")
        );
        await ImportAsync(
            silo,
            series,
            $"methods: [trees_on_differences], lags: [{string.Join(", ", Lags)}]",
            options.More,
            cancellationToken
        );

        // The first run compiles code, as the peer's does.
        await ForecastAsync(silo, cancellationToken);
        var mase = series.Score(output);
        List<double> ours = [];
        List<double> peer = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            ours.Add((await ForecastAsync(silo, cancellationToken)).CpuSeconds);
            var result = await PythonPeer.RunAsync(
                options,
                "forecast_mlforecast.py",
                [past, output, $"{series.Horizon}", .. Lags.Select(lag => $"{lag}")],
                cancellationToken
            );
            peer.Add(result.GetProperty("seconds").GetDouble());
        }

        return
        [
            BenchRow.Against(
                $"{Name}: training and forecasting",
                "CPU s",
                ours,
                peer,
                largerIsBetter: false
            ),
            BenchRow.Against(
                $"{Name}: test error",
                "MASE",
                [mase],
                [series.Score(output)],
                largerIsBetter: false,
                limit: 1.05
            ),
        ];
    }

    private static async Task<BenchRow[]> ScoreIntervalsAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        List<BenchRow> rows = [];
        foreach (var (name, horizon, step) in Intermittent)
        {
            var file = Path.Combine(options.Data, name);
            if (!File.Exists(file))
            {
                rows.Add(BenchRow.Skipped(name, "name a folder with this file with --data"));
                continue;
            }

            var series = ForecastSeries.Read(file, horizon, step);
            await using var silo = await BenchSilo.StartAsync(
                BenchSilo.AllRoles,
                cancellationToken
            );
            await ImportAsync(silo, series, "interval: 0.8", options.More, cancellationToken);
            await ForecastAsync(silo, cancellationToken);
            rows.AddRange(
                IntermittentScores.Score(name, series, Path.Combine(silo.Folder, "output.csv"))
            );
        }
        return [.. rows];
    }

    private static async Task<BenchRow[]> ScaleAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var count = options.Scaled(10_000, min: 2);
        var (few, many) = (await MeasureAsync(count), await MeasureAsync(Growth * count));
        var name =
            $"All methods, {Growth * count:N0} series of {ScaleLength} values, beside {count:N0} series";
        return
        [
            BenchRow.Against(
                $"{name}: time",
                "s",
                [many.Seconds],
                [few.Seconds],
                largerIsBetter: false,
                limit: Growth
            ),
            BenchRow.Against(
                $"{name}: CPU time",
                "CPU s",
                [many.CpuSeconds],
                [few.CpuSeconds],
                largerIsBetter: false,
                limit: Growth
            ),
            BenchRow.Against(
                $"{name}: peak memory",
                "MiB",
                [many.PeakMebibytes],
                [few.PeakMebibytes],
                largerIsBetter: false,
                limit: Growth
            ),
        ];

        async Task<Cost> MeasureAsync(int series)
        {
            await using var silo = await BenchSilo.StartAsync(
                BenchSilo.AllRoles,
                cancellationToken
            );
            await ImportAsync(
                silo,
                ForecastSeries.Generate(series, ScaleLength, ScaleHorizon),
                "seasons: [24]",
                options.More,
                cancellationToken
            );
            return await ForecastAsync(silo, cancellationToken);
        }
    }

    private static async Task ImportAsync(
        BenchSilo silo,
        ForecastSeries series,
        string settings,
        string more,
        CancellationToken cancellationToken
    )
    {
        var past = Path.Combine(silo.Folder, "past.csv");
        series.Write(past, Path.Combine(silo.Folder, "future.csv"));
        await silo.OmlAsync(["dataset", "import", "series", past], cancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(silo.Folder, "run.yaml"),
            $$"""
            model: series
            dataset: series
            input_features: all
            output_features: [{ name: y, type: forecast, time: t, series: [id], horizon: {{series.Horizon}}, {{settings}} }]
            {{more}}
            """,
            cancellationToken
        );
    }

    /// <summary>Trains a version with its backtests, and forecasts every series. The cost is that of the silo and its workers.</summary>
    private static async Task<Cost> ForecastAsync(
        BenchSilo silo,
        CancellationToken cancellationToken
    )
    {
        var process = $"{silo.ProcessId}";
        var (started, cpuBefore, peak) = (
            Stopwatch.GetTimestamp(),
            ProcessTree.ProcessorTime(process),
            0.0
        );

        var work = RunAsync();
        while (
            await Task.WhenAny(
                work,
                Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, cancellationToken)
            ) != work
            && !cancellationToken.IsCancellationRequested
        )
            peak = Math.Max(
                peak,
                silo.ResidentBytes + ProcessTree.ResidentBytesOfChildren(process)
            );
        await work;

        return new(
            Stopwatch.GetElapsedTime(started).TotalSeconds,
            (ProcessTree.ProcessorTime(process) - cpuBefore).TotalSeconds,
            peak / (1 << 20)
        );

        async Task RunAsync()
        {
            var output = Path.Combine(silo.Folder, "output.csv");
            File.Delete(output);
            await silo.OmlAsync(
                ["train", Path.Combine(silo.Folder, "run.yaml"), "--follow"],
                cancellationToken
            );
            await silo.OmlAsync(
                [
                    "predict",
                    "series",
                    "--file",
                    Path.Combine(silo.Folder, "future.csv"),
                    "--output",
                    output,
                ],
                cancellationToken
            );
        }
    }

    private sealed record Cost(double Seconds, double CpuSeconds, double PeakMebibytes);
}
