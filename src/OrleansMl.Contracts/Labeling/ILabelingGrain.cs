using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Labeling;

/// <summary>
/// Stores a labeling: a list of classes, and the labeling functions that vote on each row's class. The grain's key is the
/// labeling's name.
/// </summary>
[Alias("oml.ILabelingGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Labeling)]
public interface ILabelingGrain : IGrainWithStringKey
{
    /// <summary>Creates or updates the labeling definition, and returns once the change is durable.</summary>
    /// <param name="document">The definition, YAML or JSON.</param>
    /// <param name="by">The caller's name.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The labeling's definition is invalid or does not match the dataset to be labeled.</exception>
    /// <exception cref="NotFoundException">The definition refers to a dataset, model or shared labeling function that does not exist.</exception>
    [Alias("Save")]
    [ClientAccess(Permission.Train, ClientScope.None, Action = "labeling.save", Kind = "labeling")]
    Task<LabelingSnapshot> SaveAsync(
        string document,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a version of the labeling definition, or null if that version does not exist. Pass null to get the latest version.</summary>
    [AlwaysInterleave]
    [Alias("Get")]
    [ClientAccess(Permission.Read, ClientScope.None)]
    Task<LabelingSnapshot?> GetAsync(int? version, CancellationToken cancellationToken);

    /// <summary>Moves the labeling and its manual labels to the trash. Labeled datasets are kept.</summary>
    [Alias("Delete")]
    [ClientAccess(
        Permission.Operate,
        ClientScope.None,
        Action = "labeling.delete",
        Kind = "labeling"
    )]
    Task DeleteAsync(CancellationToken cancellationToken);
}
