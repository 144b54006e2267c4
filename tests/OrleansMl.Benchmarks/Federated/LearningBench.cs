using System.Globalization;
using OrleansMl.Federated.Core.Rounds;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>
/// Measures rounds to a target accuracy on Fashion-MNIST (784-200-200-10, 100 devices, 10 per round). Runs the production device and server
/// arithmetic in process: HTTP does not affect the round count. With two shards per device, accuracy swings by 5 to 15 points, so ratios over
/// several seeds are compared.
/// </summary>
internal static class LearningBench
{
    private const int Seeds = 3;

    // The references are of one seed each; seeds differ by more.
    private const double NoWorse = 1.2;

    public static Task<BenchReport> RunAsync(BenchOptions options, CancellationToken stop)
    {
        var data = new LearningData(options.Data);
        using var workers = new RoundWorkers(Environment.ProcessorCount, "learning");
        var curves = new Dictionary<string, List<LearningCurve>>();
        foreach (var what in LearningCase.All)
        {
            curves[what.Name] = [];
            for (var seed = 1; seed <= Math.Min(Seeds, options.Rounds); seed++)
                curves[what.Name]
                    .Add(
                        LearningCurve.Run(
                            what with
                            {
                                Most = options.Scaled(what.Most),
                            },
                            data,
                            seed,
                            workers,
                            stop
                        )
                    );
        }
        return Task.FromResult(
            new BenchReport(
                $"{BenchReport.DescribeMachine()}; rounds in process; peer: other code, one seed, rates not tuned",
                [
                    .. LearningCase.All.Select(what => Rounds(what, curves[what.Name])),
                    Fewer(LearningCase.AverageIid, LearningCase.GradientIid, 8),
                    Fewer(LearningCase.LongAverageIid, LearningCase.GradientIid, 30),
                    Fewer(LearningCase.AdamSharded, LearningCase.AverageSharded, 1.8),
                    Fewer(LearningCase.AdagradSharded, LearningCase.AverageSharded, 1.8),
                    Fewer(LearningCase.ScaffoldSharded, LearningCase.LongAverageSharded, 1.1),
                ]
            )
        );

        BenchRow Fewer(string better, string than, double times)
        {
            // A run that never reached the target counts as reaching it in its last round, which favors it.
            var most = LearningCase.All.Single(what => what.Name == than).Most;
            var more = BenchRow.Median([.. curves[than].Select(c => (double)(c.At80 ?? most))]);
            var fewer = Median(curves[better]);
            return new BenchRow(
                $"{better}: times fewer than {than}",
                "rounds to 80 %",
                fewer,
                more,
                more / fewer,
                $"ratio ≥ {times}",
                more / fewer >= times
            )
            {
                Rounds = curves[better].Count,
            };
        }
    }

    /// <summary>A case's rounds to 80 %; in the note those to 82 and 85.</summary>
    private static BenchRow Rounds(LearningCase what, List<LearningCurve> curves)
    {
        var median = Median(curves);
        double? reference = what.Reference.At80 == 0 ? null : what.Reference.At80;
        return new BenchRow(
            what.Name,
            "rounds to 80 %",
            median,
            reference,
            median / reference,
            reference is { } rounds
                ? string.Create(CultureInfo.InvariantCulture, $"≤ {NoWorse * rounds:0}: no worse")
                : $"within {what.Most}",
            median <= (reference * NoWorse ?? what.Most)
        )
        {
            Rounds = curves.Count,
            Note =
                $"rounds to 80/82/85 %: {string.Join(", ", curves.Select(c => $"{Text(c.At80)}/{Text(c.At82)}/{Text(c.At85)}"))}; reference {Text(what.Reference.At80)}/{Text(what.Reference.At82)}/{Text(what.Reference.At85)}; {curves.Average(c => c.ExamplesPerSecond):#,0} examples/s",
        };
    }

    /// <summary>Returns the median rounds to 80%; null if any seed never reached it.</summary>
    private static double? Median(List<LearningCurve> curves) =>
        curves.TrueForAll(curve => curve.At80 is not null)
            ? BenchRow.Median([.. curves.Select(curve => (double)curve.At80!)])
            : null;

    private static string Text(int? rounds) => rounds is null or 0 ? "–" : $"{rounds}";
}
