namespace OrleansMl.Services.Flows;

/// <summary>Tells flows when a model has enough new data to learn.</summary>
internal interface ICycleSource
{
    /// <summary>For the trigger <c>outcomes</c>: returns a name that stays the same until the due cycle has run; null if none is due.</summary>
    Task<string?> FindDueAsync(string model, CancellationToken cancellationToken);

    /// <summary>For <c>if_new_events</c>: checks whether the model's topic has enough events that it has not learned.</summary>
    Task<bool> HasNewEventsAsync(string model, CancellationToken cancellationToken);
}
