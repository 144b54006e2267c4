using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Erasure;

namespace OrleansMl.Services.Datasets;

/// <summary>The part of keeping erased values out of an import that follows the reading of its rows.</summary>
public sealed class ImportSuppression(
    Suppressions suppressions,
    ImagePruning images,
    IArtifactStore store,
    IArtifactReferences references,
    TimeProvider time
)
{
    internal Task<ErasedValues?> FindAsync(string dataset, CancellationToken cancellationToken) =>
        suppressions.FindAsync(dataset, cancellationToken);

    /// <summary>Removes the images of skipped rows, which are stored before their rows are checked, and the values from the notes.</summary>
    internal async Task<DatasetImportResult> CleanAsync(
        DatasetImportResult result,
        DatasetManifest? parent,
        ErasedValues erased,
        CancellationToken cancellationToken
    )
    {
        result = result with
        {
            Source = erased.Everywhere.Redact(result.Source),
            Reading = [.. result.Reading.Select(note => erased.Everywhere.Redact(note))],
        };
        if (result.ImagePacks is null)
            return result;

        var storedBefore = time.GetUtcNow();
        var added = result.ImagePacks.Except(parent?.ImagePacks ?? []).ToList();
        var kept = (
            await images.PruneAsync(added, result.Schema, result.Shards, erased, cancellationToken)
        )!;
        if (store is IArtifactExpiry expiry)
        {
            foreach (
                var file in await references.FindUnreferencedAsync(
                    [.. FilesOf(added).Except(FilesOf(kept))],
                    cancellationToken
                )
            )
                await expiry.DeleteOlderAsync(file, storedBefore, cancellationToken);
        }

        return result with
        {
            ImagePacks = [.. parent?.ImagePacks ?? [], .. kept],
        };
    }

    private static IEnumerable<ArtifactId> FilesOf(IEnumerable<ImagePack> packs) =>
        packs.SelectMany(pack => new[] { pack.Content, pack.Index });
}
