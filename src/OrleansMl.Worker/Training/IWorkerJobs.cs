using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Worker.Training;

/// <summary>Runs the jobs of a worker process.</summary>
internal interface IWorkerJobs
{
    /// <summary>Runs a job to completion on the calling thread.</summary>
    /// <exception cref="Contracts.InvalidInputException">The job cannot succeed with this input. Not retryable.</exception>
    /// <exception cref="OperationCanceledException">The silo asked the job to stop.</exception>
    WorkerOutcome Run(WorkerJob job, SiloLink silo);
}
