using OrleansMl.Contracts.Training;

namespace OrleansMl.Hosting.Training;

/// <summary>Resolves the run grain that an attempt reports to.</summary>
internal interface ITrainingRuns
{
    ITrainingRunGrain Get(TrainingRunId run);
}
