using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Reports a pass over the rows that precedes training. A short pass reports nothing. Not thread-safe.</summary>
/// <param name="activity">What the pass does, such as <c>loading</c>.</param>
/// <param name="rows">The dataset's number of rows.</param>
internal sealed class PreparationProgress(
    ITrainingObserver observer,
    TimeProvider time,
    string activity,
    long rows
)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    private long _reportedAt = time.GetTimestamp();
    private bool _hasReported;

    /// <summary>The progress of a run that is neither preparing nor training.</summary>
    public static TrainingProgress None { get; } =
        new()
        {
            Step = 0,
            TotalSteps = 0,
            Epoch = 0,
            Epochs = 0,
        };

    public static TrainingProgress Of(string activity, long done, long rows) =>
        None with
        {
            Preparation = $"{activity}: {done:N0} of {rows:N0} rows",
            PreparedRows = done,
        };

    /// <summary>Reports the number of finished rows. Frequent calls are cheap.</summary>
    public void Report(long done)
    {
        if (time.GetElapsedTime(_reportedAt) < Period)
            return;

        _reportedAt = time.GetTimestamp();
        _hasReported = true;
        observer.OnProgress(Of(activity, done, rows), []);
    }

    public void End()
    {
        if (_hasReported)
            observer.OnProgress(None, []);
    }
}
