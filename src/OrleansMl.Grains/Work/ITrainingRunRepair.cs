using OrleansMl.Grains.Training;

namespace OrleansMl.Grains.Work;

/// <summary>Lets the pool reconcile a training run that it has lost track of. Implemented by the run grain.</summary>
[Alias("oml.ITrainingRunRepair")]
internal interface ITrainingRunRepair : IGrainWithStringKey
{
    /// <summary>Completes any interrupted transition and returns the run's status, or null if the run does not exist.</summary>
    [Alias("Repair")]
    Task<RunStanding?> RepairAsync(CancellationToken cancellationToken);
}
