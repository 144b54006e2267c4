using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Datasets;

/// <summary>
/// Manages a dataset's validation rules (expectations) and blocked versions. The grain key is the dataset's name. Every method throws
/// <see cref="NotFoundException"/> if the dataset or version does not exist. <see cref="IDatasetGrain.GetAsync"/> returns the current rules.
/// </summary>
[Alias("oml.IDatasetValidationGrain")]
[GrainResource(ResourceKind.Dataset)]
public interface IDatasetValidationGrain : IGrainWithStringKey
{
    /// <summary>Returns YAML expectations that a version satisfies, without storing them. A null version means the latest.</summary>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("InferExpectations")]
    Task<string> InferExpectationsAsync(int? version, CancellationToken cancellationToken);

    /// <summary>Stores the YAML or JSON expectations that later imports are validated against. Null disables validation.</summary>
    /// <exception cref="InvalidInputException">The document is invalid; the details give each error's location.</exception>
    [ClientAccess(
        Permission.Operate,
        ClientScope.None,
        Action = "dataset.expect",
        Kind = "dataset"
    )]
    [Alias("SetExpectations")]
    Task<DatasetSnapshot> SetExpectationsAsync(
        string? document,
        CancellationToken cancellationToken
    );

    /// <summary>Blocks a version, which removes its rows from the dataset. The reason is required.</summary>
    [ClientAccess(Permission.Operate, ClientScope.None, Action = "dataset.judge", Kind = "dataset")]
    [Alias("Block")]
    Task<DatasetSnapshot> BlockAsync(
        int version,
        string reason,
        CancellationToken cancellationToken
    );

    /// <summary>Unblocks a version, which restores its rows. The reason is required.</summary>
    [ClientAccess(Permission.Operate, ClientScope.None, Action = "dataset.judge", Kind = "dataset")]
    [Alias("Unblock")]
    Task<DatasetSnapshot> UnblockAsync(
        int version,
        string reason,
        CancellationToken cancellationToken
    );
}
