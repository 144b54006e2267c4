using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Datasets;

/// <summary>A dataset with its versions and holds, keyed by name.</summary>
[Alias("oml.IDatasetGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Dataset)]
public interface IDatasetGrain : IGrainWithStringKey
{
    /// <summary>Creates the next version and returns its manifest once it is durable.</summary>
    [Alias("Commit")]
    Task<DatasetManifest> CommitAsync(DatasetCommit commit, CancellationToken cancellationToken);

    /// <summary>Returns the dataset, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("Get")]
    Task<DatasetSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Returns the manifest of a version (null for the latest), or null if the version does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("GetVersion")]
    Task<DatasetManifest?> GetVersionAsync(int? version, CancellationToken cancellationToken);

    /// <summary>Stores the expectations against which subsequent imports are validated. Null disables validation.</summary>
    /// <exception cref="InvalidInputException">The document is invalid; the details give each error's location.</exception>
    /// <exception cref="NotFoundException">No such dataset.</exception>
    [Alias("Expect")]
    Task<DatasetSnapshot> ExpectAsync(string? document, CancellationToken cancellationToken);

    /// <summary>Blocks or unblocks a version. A blocked version is stored, but is neither used as the latest version nor appended to.</summary>
    /// <exception cref="NotFoundException">No such version.</exception>
    [Alias("Judge")]
    Task<DatasetSnapshot> JudgeAsync(DatasetVerdict verdict, CancellationToken cancellationToken);

    /// <summary>Records that a run or model version depends on a dataset version, which prevents its deletion.</summary>
    [Alias("Hold")]
    Task HoldAsync(DatasetHold hold, CancellationToken cancellationToken);

    /// <summary>Releases a hold; does nothing if the hold does not exist.</summary>
    [Alias("Release")]
    Task ReleaseAsync(string holder, CancellationToken cancellationToken);

    /// <summary>Deletes a version, or all versions if the version is null.</summary>
    /// <exception cref="ConflictException">The version is held; the message names the holders.</exception>
    [ClientAccess(
        Permission.Operate,
        ClientScope.None,
        Action = "dataset.delete",
        Kind = "dataset"
    )]
    [Alias("Delete")]
    Task DeleteAsync(int? version, CancellationToken cancellationToken);
}
