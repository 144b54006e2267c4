namespace OrleansMl.Services.Work.PreviousRelease;

/// <summary>Lets the pool reconcile a training run while either may be on a silo of release 0.2.0. Implemented by the run grain.</summary>
[GrainInterfaceType("OrleansMl.Grains.Work.ITrainingRunRepair")]
[Alias("oml.ITrainingRunRepair")]
internal interface ITrainingRunRepair : IGrainWithStringKey
{
    /// <summary>Completes any interrupted transition and returns the run's status, or null if the run does not exist.</summary>
    [Alias("Repair")]
    Task<RunStanding?> RepairAsync(CancellationToken cancellationToken);
}
