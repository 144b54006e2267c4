using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Projects;

/// <summary>
/// Lists the private datasets for what does not pass through a dataset's grain: artifacts and import tasks. The grain adds a name before
/// the dataset becomes private and removes it afterwards, so a crash can only hide too much.
/// </summary>
public sealed class PrivateDatasets(ICatalog catalog)
{
    /// <summary>Checks whether any dataset is private.</summary>
    public Task<bool> AnyAsync(CancellationToken cancellationToken) =>
        HasPrefixAsync("", cancellationToken);

    /// <summary>Checks whether a dataset is private.</summary>
    public Task<bool> ContainsAsync(string dataset, CancellationToken cancellationToken) =>
        HasPrefixAsync(KeyOf(dataset), cancellationToken);

    /// <summary>Adds a dataset. Idempotent.</summary>
    public Task AddAsync(string dataset, DateTimeOffset now, CancellationToken cancellationToken) =>
        catalog.UpsertAsync(
            new CatalogEntry(CatalogKinds.PrivateDataset, KeyOf(dataset), "", now, "{}"),
            cancellationToken
        );

    /// <summary>Removes a dataset. Idempotent.</summary>
    public Task RemoveAsync(string dataset, CancellationToken cancellationToken) =>
        catalog.RemoveAsync(CatalogKinds.PrivateDataset, KeyOf(dataset), cancellationToken);

    private static string KeyOf(string dataset) => $"{dataset} ";

    private async Task<bool> HasPrefixAsync(string prefix, CancellationToken cancellationToken) =>
        await catalog.ListAsync(
            new CatalogQuery(CatalogKinds.PrivateDataset, [], prefix, Limit: 1),
            cancellationToken
        )
            is [_, ..];
}
