using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Deletion;

/// <summary>Stores the list of trashed resources in the catalog.</summary>
internal sealed class TrashRows(ICatalog catalog)
{
    public Task PutAsync(TrashRow row, CancellationToken cancellationToken) =>
        catalog.UpsertAsync(
            new(
                CatalogKinds.Trash,
                KeyOf(row.Resource),
                row.Entry.DeletedWith?.Key() ?? "",
                row.Entry.DeletedAt,
                JsonSerializer.Serialize(row, ContractsJson.Options)
            ),
            cancellationToken
        );

    public Task RemoveAsync(ResourceRef resource, CancellationToken cancellationToken) =>
        catalog.RemoveAsync(CatalogKinds.Trash, KeyOf(resource), cancellationToken);

    public async Task<TrashRow?> FindAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) =>
        (await ListAsync(KeyOf(resource), cancellationToken)).FirstOrDefault(row =>
            row.Resource == resource
        );

    /// <summary>Lists the rows whose <c>KIND/NAME</c> has a prefix, newest first.</summary>
    public Task<IReadOnlyList<TrashRow>> ListAsync(
        string prefix,
        CancellationToken cancellationToken
    ) => catalog.ReadAllAsync<TrashRow>(new(CatalogKinds.Trash, [], prefix), cancellationToken);

    /// <summary>Lists what was deleted with a resource, in the order of deletion; for null, what was deleted directly.</summary>
    public async Task<IEnumerable<TrashRow>> ListPartsAsync(
        ResourceRef? resource,
        CancellationToken cancellationToken
    ) =>
        (
            await catalog.ReadAllAsync<TrashRow>(
                new(CatalogKinds.Trash, [resource?.Key() ?? ""]),
                cancellationToken
            )
        )
            .OrderBy(row => row.Entry.DeletedAt)
            .ThenBy(row => row.Order);

    /// <summary>Lists a row with all its parts and theirs. A resource comes after its parts.</summary>
    public async Task<List<TrashRow>> ListTreeAsync(
        TrashRow root,
        CancellationToken cancellationToken
    )
    {
        var parts = await ListPartsAsync(root.Resource, cancellationToken);
        // Purging a dataset's oldest version first would store every later manifest again.
        if (root.Resource.Kind is DeletionKinds.Dataset)
            parts = parts.Reverse();

        List<TrashRow> rows = [];
        foreach (var part in parts)
            rows.AddRange(await ListTreeAsync(part, cancellationToken));

        rows.Add(root);
        return rows;
    }

    // The space keeps a lookup of churn@1 from reading churn@10.
    private static string KeyOf(ResourceRef resource) => $"{resource.Key()} ";
}
