using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Datasets;

/// <summary>A dataset's exception to the immutability of its versions. Called only by silos.</summary>
[Alias("oml.IDatasetErasureGrain")]
internal interface IDatasetErasureGrain : IGrainWithStringKey
{
    /// <summary>Completes a pending commit and returns a stored version, even a private one or one in the trash.</summary>
    [Alias("GetStoredVersion")]
    Task<DatasetManifest?> GetStoredVersionAsync(int version, CancellationToken cancellationToken);

    /// <summary>Replaces a version's contents, and releases its other files. Passing the stored manifest completes an interrupted call.</summary>
    /// <exception cref="Contracts.ConflictException">The stored version's <see cref="DatasetManifest.ErasedAt"/> is not the expected one.</exception>
    [Alias("ReplaceVersion")]
    Task ReplaceVersionAsync(
        DatasetManifest manifest,
        DateTimeOffset? expected,
        CancellationToken cancellationToken
    );

    /// <summary>Releases the files that a version number references but no manifest lists.</summary>
    [Alias("ReleaseUnlisted")]
    Task ReleaseUnlistedAsync(int version, CancellationToken cancellationToken);
}
