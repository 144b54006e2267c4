namespace OrleansMl.Mlflow.Stores;

/// <summary>Stores MLflow's metadata of models and versions. A change function may run more than once, and runs under the row's lock.</summary>
public interface IRegistryStore
{
    /// <summary>Adds a model; returns false if either of its names is taken by another record.</summary>
    Task<bool> TryAddAsync(RegisteredModelRecord model, CancellationToken cancellationToken);

    /// <summary>Finds a model by its name in MLflow.</summary>
    Task<RegisteredModelRecord?> FindByNameAsync(string name, CancellationToken cancellationToken);

    /// <summary>Finds a model by its name in OrleansMl.</summary>
    Task<RegisteredModelRecord?> FindAsync(string model, CancellationToken cancellationToken);

    /// <summary>Lists all models.</summary>
    Task<IReadOnlyList<RegisteredModelRecord>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Changes a model; returns null if it does not exist or if its new name is taken.</summary>
    Task<RegisteredModelRecord?> UpdateAsync(
        string model,
        Func<RegisteredModelRecord, RegisteredModelRecord> change,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the versions of some models.</summary>
    Task<IReadOnlyList<RegisteredVersionRecord>> ListVersionsAsync(
        IReadOnlyCollection<string> models,
        CancellationToken cancellationToken
    );

    /// <summary>Finds a version.</summary>
    Task<RegisteredVersionRecord?> FindVersionAsync(
        string model,
        int version,
        CancellationToken cancellationToken
    );

    /// <summary>Changes versions of one model in one transaction. A version without a row starts from the given record.</summary>
    Task<IReadOnlyList<RegisteredVersionRecord>> UpdateVersionsAsync(
        IReadOnlyList<RegisteredVersionRecord> versions,
        Func<RegisteredVersionRecord, RegisteredVersionRecord> change,
        CancellationToken cancellationToken
    );
}
