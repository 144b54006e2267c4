namespace OrleansMl.Benchmarks.Training;

/// <summary>Benchmarks incremental and distributed training.</summary>
internal static class LearningOnBench
{
    private const string OnePass =
        "trainer: { epochs: 1, batch_size: 64, optimizer: { type: adam, learning_rate: 0.001 } }";
    private const int Tasks = 5;
    private const int Days = 30;

    public static async Task<BenchReport> RunAsync(BenchOptions options, CancellationToken stop) =>
        new(
            BenchReport.DescribeMachine(),
            [
                .. LearnTasks(options.Data),
                .. LearnDays(
                    options.Data,
                    options.Scaled(Days, min: 2),
                    options.IsSmokeTest ? OnePass : ""
                ),
                SharingBench.MeasureSums(options),
                .. await SharingBench.RunAsync(options, stop),
            ]
        );

    /// <summary>Two classes of Fashion-MNIST after the other, one pass over each.</summary>
    private static IEnumerable<BenchRow> LearnTasks(string data)
    {
        var tasks = GrowingFashion.ByClasses(data);
        using var replayed = new TrainedVersions(tasks);
        var apart = 0.0;
        for (var task = 1; task <= Tasks; task++)
        {
            var outcome = replayed.Train(
                "mlp",
                task,
                $"{(task == 1 ? "" : "replay: 1000")}\n{OnePass}"
            );
            foreach (var part in outcome.Evaluations[^1].Parts.Where(p => p.From == p.Until))
                apart = Math.Max(
                    apart,
                    Math.Abs(part.Metrics["accuracy"] - replayed.AccuracyOf(outcome, part.From))
                );
        }
        yield return Row(
            "five tasks in turn, replay of 1,000 rows: all ten classes",
            replayed.All[^1].Outcome.Evaluations[^1].Metrics["accuracy"],
            "≥ 0.78",
            accuracy => accuracy >= 0.78
        );
        yield return Row(
            "matrix of forgetting against the versions' own answers, largest difference",
            apart,
            "0",
            difference => difference < 1e-9
        );
        using var held = new TrainedVersions(tasks);
        for (var task = 1; task <= Tasks; task++)
            held.Train(
                "mlp",
                task,
                $"{(task == 1 ? "" : "replay: 0\nconsolidation: 10000")}\n{OnePass}"
            );
        yield return Row(
            "the same with consolidation alone, the task known",
            Enumerable
                .Range(1, Tasks)
                .Average(task =>
                    held.AccuracyOf(held.All[^1].Outcome, task, [2 * (task - 1), (2 * task) - 1])
                ),
            "≥ 0.97",
            accuracy => accuracy >= 0.97
        );
    }

    /// <summary>Compares daily increments of a thirtieth of Fashion-MNIST with training from scratch on all of it.</summary>
    private static IEnumerable<BenchRow> LearnDays(string data, int count, string trainer)
    {
        var days = GrowingFashion.ByDays(data, count);
        using var whole = new TrainedVersions(days);
        var best = whole.Train("small_cnn", count, trainer).Evaluations[^1].Metrics["accuracy"];
        using var daily = new TrainedVersions(days);
        for (var day = 1; day <= count; day++)
            daily.Train("small_cnn", day, trainer);
        yield return Row(
            $"{count} days in a row below a training from nothing, accuracy",
            best - daily.All[^1].Outcome.Evaluations[^1].Metrics["accuracy"],
            "≤ 0.015",
            lost => lost <= 0.015
        );
        yield return Row(
            "the last day's processor time, of a training from nothing",
            daily.All[^1].Spent / whole.All[0].Spent,
            "≤ 0.167",
            share => share <= 1 / 6.0
        );
    }

    internal static BenchRow Row(
        string name,
        double value,
        string goal,
        Func<double, bool> isMet
    ) => new(name, "", value, null, null, goal, isMet(value)) { Rounds = 1 };
}
