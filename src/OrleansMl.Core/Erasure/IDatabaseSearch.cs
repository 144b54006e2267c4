using OrleansMl.Core.Events;

namespace OrleansMl.Core.Erasure;

/// <summary>Searches the whole database, including resources in the trash. Implemented by OrleansMl.Storage.</summary>
public interface IDatabaseSearch
{
    /// <summary>Lists the keys of the grains that have a state of a type.</summary>
    Task<IReadOnlyList<string>> ListKeysAsync(string type, CancellationToken cancellationToken);

    /// <summary>Passes the state of every grain to a callback, on a dedicated thread.</summary>
    Task ReadStatesAsync(Action<StoredState> read, CancellationToken cancellationToken);

    /// <summary>Replaces a state unless it has changed. An active grain's next write then fails, so deactivate the grain.</summary>
    Task ReplaceStateAsync(StoredState state, string json, CancellationToken cancellationToken);

    /// <summary>Lists all artifact references except those of dataset versions.</summary>
    Task<IReadOnlyList<StoredFile>> ListFilesAsync(CancellationToken cancellationToken);

    /// <summary>Passes a topic's events and dead letters to a callback, on a dedicated thread.</summary>
    Task ReadEventsAsync(
        string topic,
        Action<LoggedEvent> read,
        CancellationToken cancellationToken
    );

    /// <summary>Passes the stored keys of a topic's learners to a callback, on a dedicated thread.</summary>
    Task ReadLearnedKeysAsync(
        string topic,
        Action<LearnedKey> read,
        CancellationToken cancellationToken
    );

    /// <summary>Finds the events, dead letters and learned keys of a topic that a filter removes; null if there are none.</summary>
    Task<DatabaseFinding?> FindEventsAsync(
        string topic,
        ITopicFilter filter,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the subscriptions and learners of all topics.</summary>
    Task<IReadOnlyList<TopicConsumer>> ListConsumersAsync(CancellationToken cancellationToken);

    /// <summary>Lists the topics that have an event of one of two types.</summary>
    Task<IReadOnlyList<string>> ListTopicsAsync(
        (string, string) eventTypes,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the topics that have events or dead letters.</summary>
    Task<IReadOnlyList<string>> ListTopicsAsync(CancellationToken cancellationToken);

    /// <summary>Lists the models that have stored predictions.</summary>
    Task<IReadOnlyList<string>> ListPredictedModelsAsync(CancellationToken cancellationToken);

    /// <summary>Passes a model's stored predictions to a callback, on a dedicated thread.</summary>
    Task ReadPredictionsAsync(
        string model,
        Action<StoredPrediction> read,
        CancellationToken cancellationToken
    );

    Task DeletePredictionsAsync(
        string model,
        IReadOnlyList<StoredPrediction> predictions,
        CancellationToken cancellationToken
    );

    /// <summary>Searches all other tables.</summary>
    /// <param name="valuesOf">
    /// Receives the name of each row's resource, or null if a row has none. Returns the values to erase in it, or null to skip the row.
    /// </param>
    Task<IReadOnlyList<DatabaseFinding>> FindRowsAsync(
        Func<string?, ErasedValues?> valuesOf,
        CancellationToken cancellationToken
    );
}
