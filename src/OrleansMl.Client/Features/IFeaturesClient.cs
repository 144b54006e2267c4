using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Features;

namespace OrleansMl.Client.Features;

/// <summary>The interface of <see cref="FeaturesClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IFeaturesClient
{
    /// <inheritdoc cref="FeaturesClient.SaveAsync"/>
    Task<FeatureViewSnapshot> SaveAsync(
        string view,
        string document,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FeaturesClient.ListAsync"/>
    IAsyncEnumerable<FeatureViewSummary> ListAsync(
        string? search = null,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FeaturesClient.GetAsync"/>
    Task<FeatureViewSnapshot> GetAsync(
        string view,
        int? version = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FeaturesClient.ReadAsync"/>
    Task<FeatureRows> ReadAsync(
        IReadOnlyList<string> features,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> rows,
        DateTimeOffset? at = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FeaturesClient.DeleteAsync"/>
    Task DeleteAsync(string view, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="FeaturesClient.CheckAsync"/>
    Task<ChangePreview> CheckAsync(
        string view,
        string document,
        CancellationToken cancellationToken = default
    );
}
