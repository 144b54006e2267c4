using OrleansMl.Contracts.Training;
using OrleansMl.Grains.Training;

namespace OrleansMl.Grains.Work;

/// <summary>Lets training runs release their leases. Implemented by the pool grain.</summary>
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
