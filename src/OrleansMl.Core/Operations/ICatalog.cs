using OrleansMl.Core.Security;

namespace OrleansMl.Core.Operations;

/// <summary>An index of grains. Each grain writes its own row after its state and again on activation. Grain state is the source of truth.</summary>
public interface ICatalog
{
    /// <summary>Writes a row, replacing any with the same kind and key.</summary>
    Task UpsertAsync(CatalogEntry entry, CancellationToken cancellationToken);

    /// <summary>Removes a row; nothing happens when there is none.</summary>
    Task RemoveAsync(string kind, string key, CancellationToken cancellationToken);

    /// <summary>Returns a page of rows.</summary>
    Task<IReadOnlyList<CatalogEntry>> ListAsync(
        CatalogQuery query,
        CancellationToken cancellationToken
    );

    /// <summary>Counts a kind's rows by status.</summary>
    Task<IReadOnlyDictionary<string, long>> CountAsync(
        string kind,
        CancellationToken cancellationToken
    ) => CountAsync(kind, names: null, cancellationToken);

    /// <summary>Counts the rows of a kind whose keys a filter includes, by status. A null filter includes all.</summary>
    Task<IReadOnlyDictionary<string, long>> CountAsync(
        string kind,
        NameFilter? names,
        CancellationToken cancellationToken
    );
}
