using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Datasets;

/// <summary>Stores a dataset's versions, and records which runs and models use them. The grain key is the dataset's name.</summary>
[Alias("oml.IDatasetGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Dataset)]
public interface IDatasetGrain : IGrainWithStringKey
{
    /// <summary>Creates the next dataset version, and returns its manifest after the version has been stored durably.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Commit")]
    Task<DatasetManifest> CommitAsync(DatasetCommit commit, CancellationToken cancellationToken);

    /// <summary>Returns the dataset, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("Get")]
    Task<DatasetSnapshot?> GetAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns the manifest of a dataset version, or null if the version does not exist. Pass null as the version to get the latest
    /// version's manifest.
    /// </summary>
    /// <exception cref="AccessRefusedException">The dataset is private.</exception>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("GetVersion")]
    Task<DatasetManifest?> GetVersionAsync(int? version, CancellationToken cancellationToken);

    /// <summary>
    /// Stores the expectations against which later imports are validated. Passing null instead of an expectations document disables
    /// validation.
    /// </summary>
    /// <exception cref="InvalidInputException">The document is invalid; the details give each error's location.</exception>
    /// <exception cref="NotFoundException">The dataset does not exist.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Expect")]
    Task<DatasetSnapshot> ExpectAsync(string? document, CancellationToken cancellationToken);

    /// <summary>
    /// Blocks or unblocks a version. A blocked version stays in storage. It is skipped when you append rows or ask for the latest version.
    /// </summary>
    /// <exception cref="NotFoundException">The dataset version does not exist.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Judge")]
    Task<DatasetSnapshot> JudgeAsync(DatasetVerdict verdict, CancellationToken cancellationToken);

    /// <summary>Protects a dataset version from deletion, by recording that a run or a model depends on it.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Hold")]
    Task HoldAsync(DatasetHold hold, CancellationToken cancellationToken);

    /// <summary>
    /// Records that a run or model version no longer depends on this dataset. The call has no effect if there was no such dependency.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Release")]
    Task ReleaseAsync(string holder, CancellationToken cancellationToken);

    /// <summary>Moves a version to the trash, or the whole dataset if the version is null.</summary>
    /// <exception cref="ConflictException">The data is still in use. The error message names the runs and model versions that use it.</exception>
    [ClientAccess(
        Permission.Operate,
        ClientScope.None,
        Action = "dataset.delete",
        Kind = "dataset"
    )]
    [Alias("Delete")]
    Task DeleteAsync(int? version, CancellationToken cancellationToken);

    /// <summary>
    /// Returns a version's manifest, like <see cref="GetVersionAsync"/>. For a private dataset, the manifest contains only the public
    /// parts: the schema and the privacy policy.
    /// </summary>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("GetPublicVersion")]
    Task<DatasetManifest?> GetPublicVersionAsync(int? version, CancellationToken cancellationToken);

    /// <summary>
    /// Makes the dataset private or changes its privacy policy. Passing null as the policy removes the dataset's privacy protection. You
    /// can set the privacy policy before the dataset exists.
    /// </summary>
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

    /// <summary>
    /// Deducts a run's privacy cost from the dataset's privacy budget, and stores the charge durably. Repeating the same charge does not
    /// spend any more of the budget.
    /// </summary>
    /// <exception cref="ConflictException">The remaining budget is too small.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Charge")]
    Task ChargeAsync(BudgetCharge charge, CancellationToken cancellationToken);

    /// <summary>
    /// Gives a training run the complete manifest of a private dataset. The run's privacy cost must already have been deducted from the
    /// dataset's budget. Returns null if the version does not exist.
    /// </summary>
    /// <exception cref="AccessRefusedException">No privacy budget was charged for this run and version.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("GetChargedVersion")]
    Task<DatasetManifest?> GetChargedVersionAsync(
        int version,
        string run,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Returns the complete manifest of the latest version, even if the dataset is private. Only the importer may call this method, because
    /// it needs the complete manifest to append rows.
    /// </summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("GetAppendParent")]
    Task<DatasetManifest?> GetAppendParentAsync(CancellationToken cancellationToken);
}
