using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Training;

namespace OrleansMl.Services.Search;

/// <summary>Measures a trained model's latency in the serving engine.</summary>
internal static class ServedLatency
{
    private const int Calls = 500;
    private const int FirstCalls = 50;

    /// <summary>Measures the p99 latency of single-row requests, in milliseconds.</summary>
    public static Task<double> MeasureAsync(
        IInferenceEngine engine,
        TrainingOutcome outcome,
        TimeProvider time
    ) =>
        // Use a dedicated thread, as serving does for slow requests.
        DedicatedThread.RunAsync(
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
            CancellationToken.None
        );
}
