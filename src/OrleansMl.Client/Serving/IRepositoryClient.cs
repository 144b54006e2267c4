using OrleansMl.Contracts.Serving;

namespace OrleansMl.Client.Serving;

/// <summary>The interface of <see cref="RepositoryClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IRepositoryClient
{
    /// <inheritdoc cref="RepositoryClient.IndexAsync"/>
    Task<IReadOnlyList<RepositoryEntry>> IndexAsync(
        bool readyOnly = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RepositoryClient.LoadAsync"/>
    Task LoadAsync(
        string model,
        string? reference = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RepositoryClient.UnloadAsync"/>
    Task UnloadAsync(
        string model,
        string? reference = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RepositoryClient.StatisticsAsync"/>
    Task<IReadOnlyList<VersionStatistics>> StatisticsAsync(
        string? model = null,
        string? reference = null,
        CancellationToken cancellationToken = default
    );
}
