namespace OrleansMl.Core.Training.Jobs;

/// <summary>Declares the result type of a <see cref="WorkerJob"/>.</summary>
public interface IProduces<TOutcome>
    where TOutcome : WorkerOutcome
{
    /// <summary>Returns a worker's result as this job's type.</summary>
    TOutcome OutcomeOf(WorkerOutcome outcome) => (TOutcome)outcome;
}
