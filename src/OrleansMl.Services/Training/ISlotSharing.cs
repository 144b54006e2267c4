using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Training;

/// <summary>Lets a run that may never end share its slot. Implemented by the pool grain.</summary>
[Alias("oml.ISlotSharing")]
public interface ISlotSharing : IGrainWithStringKey
{
    /// <summary>Returns whether the run should hand its slot to waiting work. It is then queued behind that work.</summary>
    [Alias("Yield")]
    Task<bool> YieldAsync(TrainingRunId run, CancellationToken cancellationToken);

    /// <summary>Keeps a run that has yielded in the queue until its topic has events after a position.</summary>
    [Alias("Suspend")]
    Task SuspendAsync(
        TrainingRunId run,
        string topic,
        string position,
        CancellationToken cancellationToken
    );
}
