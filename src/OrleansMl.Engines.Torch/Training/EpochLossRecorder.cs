using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Forwards reports to an observer and records each epoch's training loss.</summary>
internal sealed class EpochLossRecorder(ITrainingObserver observer) : ITrainingObserver
{
    private readonly List<double> _losses = [];

    /// <summary>The losses of this attempt's epochs, in order.</summary>
    public IReadOnlyList<double> Losses => _losses;

    /// <inheritdoc/>
    public CancellationToken Stop => observer.Stop;

    /// <inheritdoc/>
    public bool HandOverRequested => observer.HandOverRequested;

    /// <inheritdoc/>
    public void OnProgress(TrainingProgress progress, IReadOnlyList<MetricPoint> points)
    {
        foreach (var point in points)
        {
            if (point.Series == "train" && point.Values.TryGetValue(MetricNames.Loss, out var loss))
                _losses.Add(loss);
        }
        observer.OnProgress(progress, points);
    }

    /// <inheritdoc/>
    public void OnActivity() => observer.OnActivity();

    /// <inheritdoc/>
    public void OnCheckpoint(string path, long step) => observer.OnCheckpoint(path, step);
}
