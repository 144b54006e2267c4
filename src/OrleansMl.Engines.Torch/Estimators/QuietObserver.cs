using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Lets a training that is a part of another one tell only that it lives; it ends before the other looks whether the silo leaves.</summary>
internal sealed class QuietObserver(ITrainingObserver observer, Func<TrainingProgress> progress)
    : ITrainingObserver
{
    /// <inheritdoc/>
    public CancellationToken Stop => observer.Stop;

    /// <inheritdoc/>
    public bool HandOverRequested => false;

    /// <inheritdoc/>
    public void OnProgress(TrainingProgress part, IReadOnlyList<MetricPoint> points) =>
        observer.OnProgress(progress(), []);

    /// <inheritdoc/>
    public void OnCheckpoint(string path, long step) => File.Delete(path);
}
