using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Datasets;

/// <summary>Versions of data sets that grow by themselves: the newest has the rows of all before it.</summary>
internal static class OutgrownVersions
{
    /// <summary>Marks a deletion that bypasses the trash.</summary>
    public const string PruningHeader = "oml.pruning";

    // Deleting is many small writes; what is left goes the next time.
    private const int DeletionsAtOnce = 10;

    /// <summary>Deletes the oldest that nothing needs, beyond those that are kept.</summary>
    /// <param name="dataset">The data set.</param>
    /// <param name="there">Its versions and who needs them.</param>
    /// <param name="kept">How many of the newest stay.</param>
    /// <param name="source">Only those that were made of this; null: all.</param>
    public static async Task DeleteAsync(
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
            }
            catch (Exception error) when (error is ConflictException or NotFoundException)
            {
                // Somebody began to need it, or another silo was first.
            }
        }
    }
}
