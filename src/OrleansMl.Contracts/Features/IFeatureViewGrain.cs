using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Features;

/// <summary>
/// A feature view, which provides the same feature values to training and serving. Values are looked up by entity key and time. The grain's
/// key is the view's name.
/// </summary>
[Alias("oml.IFeatureViewGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.FeatureView)]
public interface IFeatureViewGrain : IGrainWithStringKey
{
    /// <summary>
    /// Creates or updates the feature view, and returns once the change is durable. The view's features are published shortly after the
    /// call returns.
    /// </summary>
    /// <param name="document">The view's definition, YAML or JSON.</param>
    /// <param name="by">The caller's name.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The feature view's definition is invalid or does not match the view's data source.</exception>
    /// <exception cref="NotFoundException">The feature view's data source does not exist.</exception>
    [Alias("Save")]
    [ClientAccess(Permission.Train, ClientScope.None, Action = "feature.save", Kind = "feature")]
    Task<FeatureViewSnapshot> SaveAsync(
        string document,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a version of the feature view, or null if that version does not exist. Pass null to get the latest version.</summary>
    [AlwaysInterleave]
    [Alias("Get")]
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.None)]
    Task<FeatureViewSnapshot?> GetAsync(int? version, CancellationToken cancellationToken);

    /// <summary>
    /// Reads the feature values of the requested entities. The request may also name features of other feature views. The read runs on the silo that hosts this
    /// grain.
    /// </summary>
    /// <exception cref="InvalidInputException">A requested feature or entity key does not exist.</exception>
    /// <exception cref="UnavailableException">A requested feature view is not published yet.</exception>
    [AlwaysInterleave]
    [Alias("Read")]
    [ClientAccess(Permission.Read | Permission.Predict)]
    [GrainResource(AccessTarget.Checked)]
    Task<FeatureResponse> ReadAsync(FeatureRequest request, CancellationToken cancellationToken);

    /// <summary>Moves the view to the trash; does nothing if it does not exist.</summary>
    /// <exception cref="ConflictException">A served model or another view depends on the view.</exception>
    [Alias("Delete")]
    [ClientAccess(
        Permission.Operate,
        ClientScope.None,
        Action = "feature.delete",
        Kind = "feature"
    )]
    Task DeleteAsync(CancellationToken cancellationToken);
}
