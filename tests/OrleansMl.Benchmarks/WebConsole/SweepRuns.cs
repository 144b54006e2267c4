using OrleansMl.Benchmarks.Tracking;
using OrleansMl.Core.Tracking;

namespace OrleansMl.Benchmarks.WebConsole;

/// <summary>Generates the runs of a hyperparameter sweep, each with 10 parameters, 3 learning curves and 2 final scores.</summary>
internal static class SweepRuns
{
    public const int Epochs = 15;

    public static string NameOf(int run) => $"sweep-{run:D5}";

    // The offset keeps these runs apart from the tracking benchmark's, and makes them the newest.
    public static TrackedRunInfo InfoOf(int run) => SeededRuns.InfoOf(1_000_000 + run, NameOf(run));

    public static IEnumerable<(TrackedRunInfo Info, RunBatch Batch)> Generate(int count)
    {
        var random = new Random(1);
        for (var i = 0; i < count; i++)
        {
            var info = InfoOf(i);
            var rate = Math.Pow(10, -4 + (3 * random.NextDouble()));
            var layers = random.Next(2, 9);
            var parameters = new Dictionary<string, string>
            {
                ["learning_rate"] = $"{rate:0.######}",
                ["layers"] = $"{layers}",
                ["batch_size"] = $"{16 << random.Next(5)}",
                ["dropout"] = $"{random.Next(6) / 10.0}",
                ["optimizer"] = random.GetItems(["adam", "adamw", "sgd"], 1)[0],
                ["weight_decay"] = random.GetItems(["0", "0.0001", "0.01"], 1)[0],
                ["activation"] = "relu",
                ["epochs"] = $"{Epochs}",
                ["schedule"] = "cosine",
                ["seed"] = "7",
            };

            var floor = 0.2 + (0.15 * Math.Pow(Math.Log10(rate) + 2.5, 2)) + (0.3 / layers);
            var metrics = MetricsOf(info.StartTime, floor, random);
            yield return (
                info with
                {
                    EndTime = metrics[^1].Timestamp,
                },
                new RunBatch
                {
                    Params = [.. parameters],
                    Metrics = metrics,
                    Tags = [new(TrackingTags.RunName, info.Name), new("mlflow.user", "bench")],
                }
            );
        }
    }

    private static List<TrackedMetric> MetricsOf(long start, double floor, Random random)
    {
        List<TrackedMetric> metrics = [];
        var (time, pace, loss) = (start, 2 + (3 * random.NextDouble()), 0.0);
        for (var epoch = 0; epoch < Epochs; epoch++)
        {
            time += random.Next(4_000, 9_000);
            var trainLoss = floor + (1.6 * Math.Exp(-epoch / pace));
            loss = trainLoss + (0.004 * epoch) + (0.05 * random.NextDouble());
            metrics.Add(new("train_loss", trainLoss, time, epoch));
            metrics.Add(new("val_loss", loss, time, epoch));
            metrics.Add(new("val_accuracy", 1 - (loss / 3), time, epoch));
        }

        metrics.Add(new("test_accuracy", 0.99 - (loss / 3), time, 0));
        metrics.Add(new("test_f1", 0.98 - (loss / 2.8), time, 0));
        return metrics;
    }
}
