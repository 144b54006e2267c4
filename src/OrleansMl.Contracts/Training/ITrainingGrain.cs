using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// Takes training configurations, with the checks and errors of <c>POST /api/v1/runs</c>. Its key is the id that the run is to have;
/// <see cref="ITrainingRunGrain"/> with the same key watches and cancels it.
/// </summary>
[Alias("oml.ITrainingGrain")]
[ClientAccess(Permission.None)]
public interface ITrainingGrain : IGrainWithStringKey
{
    // A configuration with features is planned on the joined rows, so that the call lasts as long as the join.
    private const string JoinTimeout = "01:00:00";

    /// <summary>Submits a run: durable and queued when this returns. The same id and configuration again are the same run.</summary>
    /// <param name="yaml">The configuration.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="InvalidInputException">The configuration is wrong or doesn't fit its dataset: <see cref="InvalidInputException.Details"/> has each error with its place.</exception>
    /// <exception cref="NotFoundException">Its dataset isn't there.</exception>
    /// <exception cref="ConflictException">A run of this id has another configuration.</exception>
    /// <exception cref="OverloadedException">The queue is full.</exception>
    [Alias("Submit")]
    [ResponseTimeout(JoinTimeout)]
    [ClientAccess(Permission.Train, ClientScope.Checked, Action = "run.submit", Kind = "run")]
    Task<TrainingRunSnapshot> SubmitAsync(string yaml, CancellationToken cancellationToken);

    /// <summary>What a submission would do; nothing changes.</summary>
    /// <inheritdoc cref="SubmitAsync"/>
    [Alias("Check")]
    [ResponseTimeout(JoinTimeout)]
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    Task<RunCheck> CheckAsync(string yaml, CancellationToken cancellationToken);
}
