using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Core.Erasure;

/// <summary>Stores erasures. Implemented by OrleansMl.Storage.</summary>
public interface IErasureStore
{
    /// <summary>Adds an erasure unless its ID exists, and removes dry runs that are over a week old.</summary>
    Task AddAsync(ErasureRecord record, ErasureState state, CancellationToken cancellationToken);

    /// <summary>Replaces an erasure's state.</summary>
    Task SaveAsync(ErasureState state, CancellationToken cancellationToken);

    /// <summary>Changes an erasure's state atomically, unless the erasure was revoked. The function may run more than once.</summary>
    Task UpdateAsync(
        string id,
        Func<ErasureState, ErasureState> change,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the states of all erasures except dry runs.</summary>
    Task<IReadOnlyList<ErasureState>> ListStatesAsync(CancellationToken cancellationToken);

    /// <summary>Lists the states of the tasks that applied a record, oldest first, except dry runs.</summary>
    Task<IReadOnlyList<ErasureState>> ListStatesAsync(
        ErasureRecord record,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the erasure with an ID, or else the newest that applied the record with that ID, or else null.</summary>
    Task<(ErasureRecord Record, ErasureState State)?> FindAsync(
        string id,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the IDs and records of all erasures except dry runs, oldest first.</summary>
    Task<IReadOnlyList<(string Id, ErasureRecord Record)>> ListAsync(
        CancellationToken cancellationToken
    );

    /// <summary>Returns a value that changes whenever the result of <see cref="ListAsync"/> does.</summary>
    Task<(long Count, long Newest)> GetRevisionAsync(CancellationToken cancellationToken);

    /// <summary>Removes all erasures that applied a record.</summary>
    Task DeleteAsync(ErasureRecord record, CancellationToken cancellationToken);
}
