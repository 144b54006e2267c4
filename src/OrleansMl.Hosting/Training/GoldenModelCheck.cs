using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Hosting.Training;

/// <summary>Loads the exported model in the engine that will serve it and compares its outputs with the trained network's own.</summary>
internal sealed partial class GoldenModelCheck(
    IInferenceEngine engine,
    ILogger<GoldenModelCheck> logger
) : ITrainedModelCheck
{
    /// <inheritdoc/>
    public Task VerifyAsync(TrainingOutcome outcome, CancellationToken cancellationToken) =>
        // Large models take seconds to load, so stay off the thread pool.
        DedicatedThread.RunAsync(() => Verify(outcome), cancellationToken);

    private void Verify(TrainingOutcome outcome)
    {
        var signature = outcome.Signature
            ?? throw new WorkerProtocolException(
                "The training worker's result has no model signature (inputs and outputs)."
            );
        var sample = GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath));
        using var session = engine.Load(outcome.OnnxPath, signature);
        var difference = GoldenCheck.Verify(session, sample);
        LogVerified(sample.Inputs[0].Shape[0], difference);
    }

    [LoggerMessage(
        LogLevel.Information,
        "The exported model matches the trained model on {Rows} rows, within {Difference:E1}"
    )]
    private partial void LogVerified(long rows, double difference);
}
