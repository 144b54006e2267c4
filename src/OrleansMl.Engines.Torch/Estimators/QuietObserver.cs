using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Forwards only liveness and the preparation of rows from a nested training. The outer run checks for hand-over after the nested one ends.</summary>
internal sealed class QuietObserver(ITrainingObserver observer, Func<TrainingProgress> progress)
    : ITrainingObserver
{
    /// <inheritdoc/>
    public CancellationToken Stop => observer.Stop;

    /// <inheritdoc/>
    public bool HandOverRequested => false;

    /// <inheritdoc/>
    public void OnProgress(TrainingProgress part, IReadOnlyList<MetricPoint> points) =>
        observer.OnProgress(part.Preparation is null ? progress() : part, []);

    /// <inheritdoc/>
    public void OnCheckpoint(string path, long step) => File.Delete(path);
}
