using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.ML;
using Orleans.TestingHost;
using OrleansMl.Client.Typed;
using OrleansMl.Testing;

namespace OrleansMl.Benchmarks.Samples;

/// <summary>
/// Compares <c>TrainAsync</c> without options with ML.NET on its own samples. Their files may be anywhere below <c>--data</c>.
/// <c>--only</c> lists samples by comma, and <c>--reference</c> names a file that keeps ML.NET's results for later runs on the same files.
/// </summary>
internal sealed class SamplesBench(
    OrleansMlContext ours,
    BenchOptions options,
    Dictionary<string, SampleScore> peerScores
)
{
    private const int Splits = 3;
    private const int HeldOutEvery = 5;
    private const int BatchRows = 200;
    private const double MinScoreRatio = 0.98;

    private readonly MLContext _ml = new(seed: 1);

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (options.IsSmokeTest || options.Data == BenchOptions.DefaultData)
            return BenchReport.Skipped(
                "samples",
                "name a checkout of dotnet/machinelearning-samples with --data"
            );

        var builder = new InProcessTestClusterBuilder(1).AddOrleansMl();
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSiloHost((_, host) => host.Logging.ClearProviders());
        await using var cluster = builder.Build();
        await cluster.DeployAsync(cancellationToken);

        var kept = File.Exists(options.Reference)
            ? await File.ReadAllTextAsync(options.Reference, cancellationToken)
            : "{}";
        var bench = new SamplesBench(
            cluster.GetSiloServiceProvider().GetRequiredService<OrleansMlContext>(),
            options,
            JsonSerializer.Deserialize<Dictionary<string, SampleScore>>(kept)!
        );
        var samples = new SampleCatalog(bench._ml);
        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                // The sample with a goal for its CPU time comes first, so that both sides pay for their JIT compilation.
                .. await bench.CompareAsync(samples.Issues, cancellationToken),
                .. await bench.CompareAsync(samples.Comments, cancellationToken),
                .. await bench.CompareAsync(samples.Reviews, cancellationToken),
                .. await bench.CompareAsync(samples.Trips, cancellationToken),
                .. await bench.CompareAsync(samples.Payments, cancellationToken),
            ]
        );
    }

    private async Task<BenchRow[]> CompareAsync<TRow, TLabel>(
        Sample<TRow, TLabel> sample,
        CancellationToken cancellationToken
    )
        where TRow : class, new()
    {
        if (options.Only?.Split(',').Contains(sample.Name) is false)
            return [];
        if (
            Directory
                .EnumerateFiles(options.Data, sample.File, SearchOption.AllDirectories)
                .Min(StringComparer.Ordinal)
            is not { } path
        )
            return
            [
                BenchRow.Skipped(sample.Name, $"there is no {sample.File} below {options.Data}"),
            ];

        var isCsv = Path.GetExtension(path) == ".csv";
        var file = _ml.Data.LoadFromTextFile<TRow>(
            path,
            isCsv ? ',' : '\t',
            hasHeader: true,
            allowQuoting: isCsv
        );
        TRow[] rows = [.. _ml.Data.CreateEnumerable<TRow>(file, reuseRowObject: false)];
        List<(SampleScore Ours, SampleScore Peer)> results = [];
        for (var split = 0; split < Splits; split++)
        {
            var name = $"{sample.Name}-{rows.Length}-{split}";
            TRow[] training = [.. rows.Where((_, i) => i % HeldOutEvery != split)];
            TRow[] test = [.. rows.Where((_, i) => i % HeldOutEvery == split)];
            if (!peerScores.TryGetValue(name, out var peer))
                peer = MeasurePeer(sample, training, test);
            if (peerScores.TryAdd(name, peer) && options.Reference is { } reference)
                await File.WriteAllTextAsync(
                    reference,
                    JsonSerializer.Serialize(peerScores),
                    cancellationToken
                );

            results.Add(
                (await MeasureAsync(sample, name, training, test, cancellationToken), peer)
            );
            Console.WriteLine($"{name}: {results[^1]}");
        }

        var time = Compare(
            "CPU s",
            result => result.CpuSeconds,
            largerIsBetter: false,
            sample.MaxCpuRatio ?? 1
        );
        return
        [
            Compare(sample.Metric, result => result.Score, largerIsBetter: true, MinScoreRatio),
            sample.MaxCpuRatio is null ? time with { Goal = "none", Met = true } : time,
        ];

        BenchRow Compare(
            string unit,
            Func<SampleScore, double> value,
            bool largerIsBetter,
            double limit
        )
        {
            var own = results.ConvertAll(result => value(result.Ours));
            var other = results.ConvertAll(result => value(result.Peer));
            return BenchRow.Against(
                $"{sample.Name}, {rows.Length:N0} rows",
                unit,
                [own.Average()],
                [other.Average()],
                largerIsBetter,
                limit: limit
            ) with
            {
                OursSpread = [own.Min(), own.Max()],
                PeerSpread = [other.Min(), other.Max()],
                Rounds = Splits,
            };
        }
    }

    private async Task<SampleScore> MeasureAsync<TRow, TLabel>(
        Sample<TRow, TLabel> sample,
        string name,
        TRow[] training,
        TRow[] test,
        CancellationToken cancellationToken
    )
    {
        var began = CpuSecondsWithWorkers();
        var model = await ours.TrainAsync(
            training,
            sample.Label,
            name,
            cancellationToken: cancellationToken
        );
        var seconds = CpuSecondsWithWorkers() - began;

        List<Prediction<TLabel>> predictions = [];
        foreach (var batch in test.Chunk(BatchRows))
            predictions.AddRange(await model.PredictManyAsync(batch, cancellationToken));
        return new SampleScore(
            sample.Score([.. test.Select(sample.Label.Compile()).Zip(predictions)]),
            seconds
        );
    }

    private SampleScore MeasurePeer<TRow, TLabel>(
        Sample<TRow, TLabel> sample,
        TRow[] training,
        TRow[] test
    )
        where TRow : class
    {
        var began = Environment.CpuUsage.TotalTime;
        var model = sample.FitPeer(_ml.Data.LoadFromEnumerable(training));
        var seconds = (Environment.CpuUsage.TotalTime - began).TotalSeconds;
        return new SampleScore(
            sample.ScorePeer(model.Transform(_ml.Data.LoadFromEnumerable(test))),
            seconds
        );
    }

    /// <summary>Returns the CPU time of this process and its children, running or ended, from Linux.</summary>
    private static double CpuSecondsWithWorkers()
    {
        const double TicksPerSecond = 100;
        const int ParentField = 1;
        var timeFields = 11..15;

        var self = $"{Environment.ProcessId}";
        var ticks = 0L;
        foreach (
            var id in Directory
                .GetDirectories("/proc")
                .Select(Path.GetFileName)
                .Where(name => name!.All(char.IsAsciiDigit))
        )
        {
            try
            {
                var fields = File.ReadAllText($"/proc/{id}/stat").Split(") ")[^1].Split(' ');
                if (id == self || fields[ParentField] == self)
                    ticks += fields[timeFields]
                        .Sum(field => long.Parse(field, CultureInfo.InvariantCulture));
            }
            catch (IOException)
            {
                // The process ended after it was listed.
            }
        }
        return ticks / TicksPerSecond;
    }
}
