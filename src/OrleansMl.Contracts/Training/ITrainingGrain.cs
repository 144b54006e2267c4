using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// Accepts training configurations, with the same validation and errors as <c>POST /api/v1/runs</c>. The grain's key is the ID of the new run.
/// Use <see cref="ITrainingRunGrain"/> with the same key to watch or cancel the run.
/// </summary>
[Alias("oml.ITrainingGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Task)]
public interface ITrainingGrain : IGrainWithStringKey
{
    // A configuration with features is planned on the joined rows, so that the call lasts as long as the join.
    private const string JoinTimeout = "01:00:00";

    /// <summary>
    /// Submits a run, and returns after the run has been stored durably and queued. Submitting the same ID and configuration again returns
    /// the existing run.
    /// </summary>
    /// <param name="yaml">The configuration.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The configuration is invalid or does not match its dataset; <see cref="InvalidInputException.Details"/> lists each error with its location.</exception>
    /// <exception cref="NotFoundException">The dataset does not exist.</exception>
    /// <exception cref="ConflictException">A run with this id has a different configuration.</exception>
    /// <exception cref="OverloadedException">The queue is full.</exception>
    [Alias("Submit")]
    [ResponseTimeout(JoinTimeout)]
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "run.submit", Kind = "run")]
    Task<TrainingRunSnapshot> SubmitAsync(string yaml, CancellationToken cancellationToken);

    /// <summary>Validates a configuration and describes the run that it would start, without changing anything.</summary>
    /// <inheritdoc cref="SubmitAsync"/>
    [Alias("Check")]
    [ResponseTimeout(JoinTimeout)]
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    Task<RunCheck> CheckAsync(string yaml, CancellationToken cancellationToken);

    /// <summary>
    /// Promotes the version of a finished run with a <c>row_class</c>, unless it is clearly worse than the served one. Waits for a few
    /// seconds at most, and is safe to repeat.
    /// </summary>
    /// <param name="checkOnly">Whether to stop before the alias moves.</param>
    /// <param name="always">Whether to skip the comparison.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NotFoundException">The run or its version does not exist.</exception>
    /// <exception cref="ConflictException">The run has not succeeded.</exception>
    [Alias("Promote")]
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "run.promote", Kind = "run")]
    Task<Models.RunPromotion> PromoteAsync(
        bool checkOnly,
        bool always,
        CancellationToken cancellationToken
    );
}
