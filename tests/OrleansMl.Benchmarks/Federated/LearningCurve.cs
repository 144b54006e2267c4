using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds;

namespace OrleansMl.Benchmarks.Federated;

/// <param name="At80">Rounds to 80 % accuracy; null: not within its rounds.</param>
/// <param name="At82">Rounds to 82 %.</param>
/// <param name="At85">Rounds to 85 %.</param>
/// <param name="Seconds">All rounds, their scores included.</param>
/// <param name="ExamplesPerSecond">Training throughput across all threads, including evaluation time.</param>
internal sealed record LearningCurve(
    int? At80,
    int? At82,
    int? At85,
    double Best,
    double Seconds,
    double ExamplesPerSecond
)
{
    public const string Name = "federated";

    /// <summary>Runs rounds until the case's last target or its last round.</summary>
    public static LearningCurve Run(
        LearningCase what,
        LearningData data,
        long seed,
        IWorkers workers,
        CancellationToken stop
    )
    {
        using var world = new LearningWorld(what, data, seed, workers);
        var watch = Stopwatch.StartNew();
        var curve = new List<double>();
        while (curve.Count < what.Most && (curve.Count == 0 || curve[^1] < what.Enough))
        {
            curve.Add(world.Run(stop));
            if (curve.Count % 10 == 0)
                Console.Error.WriteLine(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{what.Name}, seed {seed}, round {curve.Count}: {curve[^1]:0.0000}, {world.Trained / watch.Elapsed.TotalSeconds:#,0} examples/s"
                    )
                );
        }
        return new LearningCurve(
            At(0.8),
            At(0.82),
            At(0.85),
            curve.Max(),
            watch.Elapsed.TotalSeconds,
            world.Trained / watch.Elapsed.TotalSeconds
        );

        int? At(double accuracy) =>
            curve.FindIndex(value => value >= accuracy) is >= 0 and var round ? round + 1 : null;
    }

    /// <summary>One case alone: <c>child federated "FedAvg E1, IID" SEED [FOLDER]</c>.</summary>
    public static int RunChild(string[] args)
    {
        var what = LearningCase.All.Single(c => c.Name == args[0]);
        var folder = args.Length > 2 ? args[2] : BenchOptions.DefaultData;
        using var workers = new RoundWorkers(Environment.ProcessorCount, "learning");
        var curve = Run(
            what,
            new LearningData(folder),
            long.Parse(args[1], CultureInfo.InvariantCulture),
            workers,
            CancellationToken.None
        );
        Console.WriteLine(JsonSerializer.Serialize(curve));
        return 0;
    }
}
