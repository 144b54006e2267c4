using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Training.Online;

/// <summary>Stores how an online run follows its model. Implemented by the run's grain.</summary>
[Alias("oml.IOnlineRunGrain")]
internal interface IOnlineRunGrain : IGrainWithStringKey
{
    /// <summary>Returns the state; null before the first attempt has saved one.</summary>
    [Alias("GetOnline")]
    Task<OnlineState?> GetOnlineAsync(CancellationToken cancellationToken);

    /// <summary>Saves the state, unless the attempt is stale.</summary>
    /// <param name="continued">The spec of the following attempts, which discards the checkpoints; null to keep both.</param>
    [Alias("SaveOnline")]
    Task SaveOnlineAsync(
        int attempt,
        OnlineState online,
        TrainingRunSpec? continued,
        CancellationToken cancellationToken
    );
}
