using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Deletion;

/// <summary>
/// A model's policies, and the outcomes that they collect, are stored under its name. A restore needs them, and a new model must not get
/// them, so a model that has any keeps its name until it is purged.
/// </summary>
internal sealed class TrashedModels(
    IGrainFactory grains,
    ICatalog catalog,
    IEnumerable<ModelAttachment> attachments
)
{
    /// <summary>Rejects work that could not register its version in the end.</summary>
    /// <exception cref="ConflictException">A model in the trash keeps the name.</exception>
    public async Task RequireFreeNameAsync(string model, CancellationToken cancellationToken)
    {
        var trashed = new CatalogQuery(CatalogKinds.Trash, [], $"model/{model}@", Limit: 1);
        if (
            await catalog.ListAsync(trashed, cancellationToken) is [_]
            && await grains.GetGrain<IModelGrain>(model).GetAsync(cancellationToken) is null
        )
            await RequireNoStateAsync(model, cancellationToken);
    }

    /// <summary>Checks a model whose versions are all in the trash.</summary>
    /// <exception cref="ConflictException">It keeps its name.</exception>
    public async Task RequireNoStateAsync(string model, CancellationToken cancellationToken)
    {
        var serving = await grains.GetGrain<IModelServingGrain>(model).GetAsync(cancellationToken);
        if (
            serving.Revision > 0
            || await attachments
                .ToAsyncEnumerable()
                .AnyAsync(
                    async (attachment, token) => await attachment.KeepsNameAsync(model, token),
                    cancellationToken
                )
        )
            throw new ConflictException(
                $"The model '{model}' is in the trash, with its policies and outcomes. Restore it, purge it or choose another name. 'oml trash list' shows its entries."
            );
    }
}
