namespace OrleansMl.Mlflow.Stores;

/// <summary>Stores logged models. Their metrics belong to the runs that logged them.</summary>
public interface ILoggedModelStore
{
    /// <summary>Adds a model; repeating the call has no effect.</summary>
    Task AddAsync(LoggedModel model, CancellationToken cancellationToken);

    /// <summary>Finds a model, also a deleted one.</summary>
    Task<LoggedModel?> FindAsync(string id, CancellationToken cancellationToken);

    /// <summary>Lists the models of an experiment, also deleted ones.</summary>
    Task<IReadOnlyList<LoggedModel>> ListAsync(
        long experimentId,
        CancellationToken cancellationToken
    );

    /// <summary>Removes the rows of an experiment's models.</summary>
    Task DeleteAsync(long experimentId, CancellationToken cancellationToken);

    /// <summary>Changes an existing model under its row's lock. The function may run more than once.</summary>
    Task<LoggedModel> UpdateAsync(
        string id,
        Func<LoggedModel, LoggedModel> change,
        CancellationToken cancellationToken
    );
}
