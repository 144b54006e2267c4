using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Work.PreviousRelease;

/// <summary>Lets a training run on a silo of release 0.2.0 release its lease. Implemented by the pool grain.</summary>
[GrainInterfaceType("OrleansMl.Grains.Work.ITrainingPoolLeases")]
[Alias("oml.ITrainingPoolLeases")]
internal interface ITrainingPoolLeases : IGrainWithStringKey
{
    /// <summary>Frees the slot of an ended attempt and optionally requeues the run at its original position.</summary>
    [Alias("EndLease")]
    Task EndLeaseAsync(
        TrainingRunId run,
        int attempt,
        bool requeue,
        string accelerator,
        IReadOnlyDictionary<string, string> requiredLabels,
        CancellationToken cancellationToken
    );
}
