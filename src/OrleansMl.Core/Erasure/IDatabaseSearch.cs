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

    /// <summary>Finds the events and dead letters of a topic that concern erased values; null if there are none.</summary>
    Task<DatabaseFinding?> FindEventsAsync(
        string topic,
        ErasedValues values,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the topics that have events or dead letters.</summary>
    Task<IReadOnlyList<string>> ListTopicsAsync(CancellationToken cancellationToken);

    /// <summary>Searches all other tables. The filter receives the name of each row's resource, or null if a row has none.</summary>
    Task<IReadOnlyList<DatabaseFinding>> FindRowsAsync(
        ErasedValues values,
        Func<string?, bool> includes,
        CancellationToken cancellationToken
    );
}
