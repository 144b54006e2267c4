using OrleansMl.Contracts.History;

namespace OrleansMl.Core.History;

/// <summary>Stores the history of metrics in a fixed number of rows per subject. Thread-safe.</summary>
public interface IHistoryStore
{
    /// <summary>
    /// Adds a batch to the stored rows, atomically. Repeating a batch has no effect. A subject's rows replace those of an earlier
    /// generation, and are ignored if a later one is stored.
    /// </summary>
    /// <param name="batch">The batch.</param>
    /// <param name="maxSubjects">The maximum number of subjects per scope.</param>
    /// <returns>The subjects that were not stored because of the limit.</returns>
    Task<IReadOnlyList<HistorySubject>> AddAsync(
        HistoryBatch batch,
        int maxSubjects,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the rows of the range that ends at a time, for one name or, if the name is null, for the whole scope.</summary>
    Task<IReadOnlyList<HistoryRow>> ReadAsync(
        HistoryScope scope,
        string? name,
        HistoryRange range,
        DateTimeOffset now,
        CancellationToken cancellationToken
    );

    /// <summary>Counts the stored subjects of a scope.</summary>
    Task<int> CountAsync(HistoryScope scope, CancellationToken cancellationToken);

    /// <summary>Returns the generation of each of these models that exists in the catalog.</summary>
    Task<IReadOnlyDictionary<string, long>> FindModelsAsync(
        IReadOnlyCollection<string> names,
        CancellationToken cancellationToken
    );
}
