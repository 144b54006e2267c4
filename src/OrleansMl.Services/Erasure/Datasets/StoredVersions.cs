using OrleansMl.Contracts.Datasets;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Erasure.Datasets;

/// <summary>Reads dataset versions for an erasure, including private ones and those in the trash.</summary>
internal static class StoredVersions
{
    public static Task<DatasetManifest?> GetStoredVersionAsync(
        this IGrainFactory grains,
        DatasetVersionId id,
        TimeProvider time,
        CancellationToken cancellationToken
    ) =>
        GrainRetry.CallAsync(
            () =>
                grains
                    .GetGrain<IDatasetErasureGrain>(id.Name)
                    .GetStoredVersionAsync(id.Version, cancellationToken),
            time,
            cancellationToken
        );
}
