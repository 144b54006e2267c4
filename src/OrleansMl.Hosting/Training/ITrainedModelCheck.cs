using OrleansMl.Core.Training;

namespace OrleansMl.Hosting.Training;

/// <summary>Verifies a worker's model before it is reported to the run.</summary>
internal interface ITrainedModelCheck
{
    /// <summary>Checks an outcome's files.</summary>
    /// <exception cref="Contracts.InvalidInputException">The exported model cannot be loaded or differs from the trained one. Not retryable.</exception>
    Task VerifyAsync(TrainingOutcome outcome, CancellationToken cancellationToken);
}
