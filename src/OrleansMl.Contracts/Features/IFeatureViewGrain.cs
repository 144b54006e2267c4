using Orleans.Concurrency;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Features;

/// <summary>A feature view, which provides the same feature values to training and serving, by entity key and time. The grain's key is the view's name.</summary>
[Alias("oml.IFeatureViewGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.FeatureView)]
public interface IFeatureViewGrain : IGrainWithStringKey
{
    /// <summary>Creates or updates the view; the change is durable when this returns. Its features are published shortly afterwards.</summary>
    /// <param name="document">The view's definition, YAML or JSON.</param>
    /// <param name="by">The caller's name.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The document is invalid or does not match its source.</exception>
    /// <exception cref="NotFoundException">The source does not exist.</exception>
    [Alias("Save")]
    [ClientAccess(Permission.Train, ClientScope.None, Action = "feature.save", Kind = "feature")]
    Task<FeatureViewSnapshot> SaveAsync(
        string document,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Returns a version (null for the latest), or null if it does not exist.</summary>
    [AlwaysInterleave]
    [Alias("Get")]
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.None)]
    Task<FeatureViewSnapshot?> GetAsync(int? version, CancellationToken cancellationToken);

    /// <summary>Reads feature values of some entities from this view and other views, on the silo that hosts the grain.</summary>
    /// <exception cref="InvalidInputException">A feature or key does not exist.</exception>
    /// <exception cref="UnavailableException">A view is not published yet.</exception>
    [AlwaysInterleave]
    [Alias("Read")]
    [ClientAccess(Permission.Read | Permission.Predict, ClientScope.None)]
    [GrainResource(AccessTarget.Checked)]
    Task<FeatureResponse> ReadAsync(FeatureRequest request, CancellationToken cancellationToken);

    /// <summary>Deletes the view; does nothing if it does not exist.</summary>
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
