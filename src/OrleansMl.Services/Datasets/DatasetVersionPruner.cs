using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Datasets;

/// <summary>Prunes versions of automatically growing datasets, where the latest version contains all earlier rows.</summary>
internal static class DatasetVersionPruner
{
    /// <summary>Marks a deletion that bypasses the trash.</summary>
    public const string PruningHeader = "oml.pruning";

    // Deletion takes many small writes. The remainder is deleted next time.
    private const int DeletionsAtOnce = 10;

    /// <summary>Deletes the oldest unreferenced versions beyond the retention count.</summary>
    /// <param name="there">The dataset's versions and their holds.</param>
    /// <param name="kept">The number of recent versions to keep.</param>
    /// <param name="source">Restricts deletion to versions from this source; null for all.</param>
    /// <returns>The deleted versions.</returns>
    public static async Task<IReadOnlyList<int>> DeleteAsync(
        IDatasetGrain dataset,
        DatasetSnapshot there,
        int kept,
        CancellationToken cancellationToken,
        string? source = null
    )
    {
        var held = there.Holds.Select(hold => hold.Version).ToHashSet();
        var old = there
            .Versions.SkipLast(kept)
            .Where(version => !held.Contains(version))
            .TakeLast(DeletionsAtOnce);
        List<int> deleted = [];
        foreach (var version in old)
        {
            if (
                source is not null
                && (await dataset.GetVersionAsync(version, cancellationToken))?.Source != source
            )
                continue;
            try
            {
                RequestContext.Set(PruningHeader, true);
                await dataset.DeleteAsync(version, cancellationToken);
                deleted.Add(version);
            }
            catch (Exception error) when (error is ConflictException or NotFoundException)
            {
                // The version gained a hold, or another silo deleted it first.
            }
        }
        return deleted;
    }
}
