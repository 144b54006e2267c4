using System.Text.Json;
using OrleansMl.Contracts.Features;

namespace OrleansMl.Client.Features;

/// <summary>Manages feature views. A feature view provides the same feature values to training and serving, by entity key and time.</summary>
public sealed class FeaturesClient : IFeaturesClient
{
    private const string Root = "api/v1/features";
    private readonly GatewayTransport _transport;

    internal FeaturesClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Creates or updates a view; saving the same document again has no effect.</summary>
    /// <param name="view">Its name.</param>
    /// <param name="document">YAML or JSON: dataset, keys, time, features and more.</param>
    /// <param name="cancellationToken">Cancels the wait; the document may have been saved.</param>
    /// <exception cref="OrleansMlException">The document is invalid (<c>invalid_config</c>, with each error's location), the view does not match its source (<c>invalid_input</c>), or the cluster did not respond.</exception>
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

    /// <summary>Lists views, newest first.</summary>
    /// <param name="search">Words to find in a view's name, features, keys, description or owner; null: all views.</param>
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

    /// <summary>Gets a view with its features and their freshness.</summary>
    /// <param name="view">Its name.</param>
    /// <param name="version">The version; null: the newest.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">No such view, or no response.</exception>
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

    /// <summary>Reads features for a set of keys from a single snapshot.</summary>
    /// <param name="features">Feature references, such as <c>carriers</c> (all features of a view) or <c>carriers:late_share</c>.</param>
    /// <param name="rows">The entities to read, each as key values by name.</param>
    /// <param name="at">The time as of which values are read; null: now.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">A feature or key is missing, a view is not published yet, or no response.</exception>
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

    /// <summary>Deletes a view.</summary>
    /// <exception cref="OrleansMlException">A served model or another view uses the view (<c>conflict</c>), or the cluster did not respond.</exception>
    public async Task DeleteAsync(string view, CancellationToken cancellationToken = default)
    {
        await _transport.At(Root).Add(view).DeleteAsync(cancellationToken);
    }
}
