using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Labeling;

/// <summary>A labeling, keyed by name: a dataset's classes and the labeling functions that vote on its rows.</summary>
[Alias("oml.ILabelingGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Labeling)]
public interface ILabelingGrain : IGrainWithStringKey
{
    /// <summary>Creates or updates the labeling; the change is durable when this returns.</summary>
    /// <param name="document">The definition, YAML or JSON.</param>
    /// <param name="by">The caller's name.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The document is invalid or does not match its dataset.</exception>
    /// <exception cref="NotFoundException">A dataset, model or shared function does not exist.</exception>
    [Alias("Save")]
    [ClientAccess(Permission.Train, ClientScope.None, Action = "labeling.save", Kind = "labeling")]
    Task<LabelingSnapshot> SaveAsync(
        string document,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a version (null for the latest), or null if it does not exist.</summary>
    [AlwaysInterleave]
    [Alias("Get")]
    [ClientAccess(Permission.Read, ClientScope.None)]
    Task<LabelingSnapshot?> GetAsync(int? version, CancellationToken cancellationToken);

    /// <summary>Deletes the labeling with its manual labels and cached votes. Labeled datasets are kept.</summary>
    [Alias("Delete")]
    [ClientAccess(
        Permission.Operate,
        ClientScope.None,
        Action = "labeling.delete",
        Kind = "labeling"
    )]
    Task DeleteAsync(CancellationToken cancellationToken);
}
