using System.Globalization;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Imports rows that other silos may be importing at the same time.</summary>
internal static class SharedImports
{
    // A conflict may also have a lasting cause, such as a full quota, which must reach the caller.
    public const int MaxUnusableIds = 32;

    public static bool IsUnusable(OrleansMlException error) =>
        error.Code is OrleansMlErrorCodes.Conflict or OrleansMlErrorCodes.NotFound;

    /// <summary>Imports rows, or returns the version that an earlier import with the same hash created.</summary>
    public static async Task<DatasetManifest> ImportOnceAsync(
        this IClusterCalls cluster,
        string dataset,
        RowSpool spool,
        DatasetImportOptions options,
        string hash,
        CancellationToken cancellationToken
    )
    {
        for (var unusable = 0; ; unusable++)
        {
            var id = Fingerprints.Of(hash, unusable.ToString(CultureInfo.InvariantCulture));
            try
            {
                return await cluster.ImportAsync(
                    dataset,
                    spool.Rewind(),
                    options with
                    {
                        CommandId = DatasetImportOptions.RowHashPrefix + id,
                    },
                    cancellationToken
                );
            }
            catch (OrleansMlException error) when (IsUnusable(error) && unusable < MaxUnusableIds)
            {
                // The version of this command was deleted, or has lost rows to an erasure.
            }
        }
    }
}
