using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Training;

namespace OrleansMl.Services.Search;

/// <summary>Measures what a trained model's call takes in the engine that will serve it.</summary>
internal static class ServedLatency
{
    private const int Calls = 500;
    private const int FirstCalls = 50;

    /// <summary>Milliseconds that 99 of 100 calls of one row stay below.</summary>
    public static Task<double> MeasureAsync(
        IInferenceEngine engine,
        TrainingOutcome outcome,
        TimeProvider time
    ) =>
        // A thread of its own, as serving has for calls that take long.
        Task.Factory.StartNew(
            () =>
            {
                var sample = GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath));
                using var session = engine.Load(outcome.OnnxPath, outcome.Signature!);
                InferenceTensor[] row =
                [
                    .. sample.Inputs.Select(input => TensorRows.Take(input, [0])),
                ];
                var taken = new double[Calls];
                for (var i = -FirstCalls; i < Calls; i++)
                {
                    var began = time.GetTimestamp();
                    _ = session.Run(row, []);
                    if (i >= 0)
                        taken[i] = time.GetElapsedTime(began).TotalMilliseconds;
                }
                return OrderStatistics.Quantile(taken, 0.99);
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning | TaskCreationOptions.DenyChildAttach,
            TaskScheduler.Default
        );
}
