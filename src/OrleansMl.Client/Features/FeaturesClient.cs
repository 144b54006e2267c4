using System.Text.Json;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Features;

namespace OrleansMl.Client.Features;

/// <summary>
/// Manages feature views. A feature view provides the same feature values to training and serving. Values are looked up by entity key and
/// time.
/// </summary>
public sealed class FeaturesClient : IFeaturesClient
{
    private const string Root = "api/v1/features";
    private readonly GatewayTransport _transport;

    internal FeaturesClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Creates or updates a feature view. Saving the same document again has no effect.</summary>
    /// <param name="view">The feature view's name.</param>
    /// <param name="document">The feature view's definition as YAML or JSON, including its dataset, keys, time column and features.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the document may already have been saved.</param>
    /// <exception cref="OrleansMlException">
    /// The document is invalid (<c>invalid_config</c>, with each error's location), the feature view does not match its data source
    /// (<c>invalid_input</c>), or the cluster did not respond.
    /// </exception>
    public Task<FeatureViewSnapshot> SaveAsync(
        string view,
        string document,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _transport
            .At(Root)
            .Add(view)
            .PutAsync<FeatureViewSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Shows how a definition would affect the view's dependents, without saving it.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public Task<ChangePreview> CheckAsync(
        string view,
        string document,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At(Root)
            .Add(view, "check")
            .PostAsync<ChangePreview>(GatewayContent.Yaml(document), cancellationToken);

    /// <summary>Lists feature views, newest first.</summary>
    /// <param name="search">
    /// The words to search for, or null to list all feature views. The search covers each view's name, features, keys, description and
    /// owner.
    /// </param>
    /// <param name="limit">The maximum number of results.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<FeatureViewSummary> ListAsync(
        string? search = null,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At(Root)
            .With("search", search)
            .ListAsync<FeatureViewSummary>(limit, cancellationToken);

    /// <summary>Gets a feature view with its features and their freshness.</summary>
    /// <param name="view">The feature view's name.</param>
    /// <param name="version">The version number, or null for the newest version.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The feature view does not exist, or the cluster did not respond.</exception>
    public Task<FeatureViewSnapshot> GetAsync(
        string view,
        int? version = null,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At(Root)
            .Add(view)
            .With("version", version)
            .GetAsync<FeatureViewSnapshot>(cancellationToken);

    /// <summary>Reads the features of a set of entities. All values come from the same snapshot of the feature store.</summary>
    /// <param name="features">
    /// The features to read. Name a whole feature view, such as <c>carriers</c>, or a single feature, such as <c>carriers:late_share</c>.
    /// </param>
    /// <param name="rows">The entities to read, each given as a map from key name to key value.</param>
    /// <param name="at">The point in time for which to read the values, or null for the current time.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">A feature or key is missing, a feature view is not published yet, or the cluster did not respond.</exception>
    public Task<FeatureRows> ReadAsync(
        IReadOnlyList<string> features,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> rows,
        DateTimeOffset? at = null,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At(Root)
            .Add("read")
            .PostAsync<FeatureRows>(
                GatewayContent.Json(
                    new
                    {
                        features,
                        rows,
                        at,
                    }
                ),
                cancellationToken
            );

    /// <summary>Deletes a feature view.</summary>
    /// <exception cref="OrleansMlException">
    /// The view is still in use by a served model or by another view (<c>conflict</c>), or the cluster did not respond.
    /// </exception>
    public async Task DeleteAsync(string view, CancellationToken cancellationToken = default)
    {
        await _transport.At(Root).Add(view).DeleteAsync(cancellationToken);
    }
}
