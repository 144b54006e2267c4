using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Datasets;

/// <summary>Stores a dataset's versions, and records which runs and models use them. The grain key is the dataset's name.</summary>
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
    /// <exception cref="AccessRefusedException">The dataset is private.</exception>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("GetVersion")]
    Task<DatasetManifest?> GetVersionAsync(int? version, CancellationToken cancellationToken);

    /// <summary>Stores the expectations against which subsequent imports are validated. Null disables validation.</summary>
    /// <exception cref="InvalidInputException">The document is invalid; the details give each error's location.</exception>
    /// <exception cref="NotFoundException">No such dataset.</exception>
    [Alias("Expect")]
    Task<DatasetSnapshot> ExpectAsync(string? document, CancellationToken cancellationToken);

    /// <summary>Blocks or unblocks a version. A blocked version is stored, but appends and requests for the latest version skip it.</summary>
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

    /// <summary>Like <see cref="GetVersionAsync"/>, but returns the public view of a private dataset: its schema and policy.</summary>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("GetPublicVersion")]
    Task<DatasetManifest?> GetPublicVersionAsync(int? version, CancellationToken cancellationToken);

    /// <summary>Makes the dataset private or changes its policy; null lifts the protection. The dataset need not exist yet.</summary>
    /// <exception cref="InvalidInputException">The policy is invalid.</exception>
    /// <exception cref="ConflictException">The dataset was already used without differential privacy, or the new privacy budget is smaller than the amount already spent.</exception>
    [ClientAccess(
        Permission.Administer,
        ClientScope.None,
        Action = "dataset.privacy",
        Kind = "dataset"
    )]
    [Alias("SetPrivacy")]
    Task<DatasetPrivacy> SetPrivacyAsync(
        PrivacyPolicy? policy,
        CancellationToken cancellationToken
    );

    /// <summary>Charges a run to the privacy budget, durably. Repeating a charge spends nothing more.</summary>
    /// <exception cref="ConflictException">The remaining budget is too small.</exception>
    [Alias("Charge")]
    Task ChargeAsync(BudgetCharge charge, CancellationToken cancellationToken);

    /// <summary>Returns a version's complete manifest, or null if the version does not exist. The run must already have been charged to the dataset's privacy budget.</summary>
    /// <exception cref="AccessRefusedException">No privacy budget was charged for this run and version.</exception>
    [Alias("GetChargedVersion")]
    Task<DatasetManifest?> GetChargedVersionAsync(
        int version,
        string run,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the complete manifest of the latest version, even of a private dataset. Only the importer may call this, to append rows.</summary>
    [Alias("GetAppendParent")]
    Task<DatasetManifest?> GetAppendParentAsync(CancellationToken cancellationToken);
}
