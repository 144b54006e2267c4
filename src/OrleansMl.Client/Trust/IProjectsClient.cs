using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <inheritdoc cref="ProjectsClient"/>
public interface IProjectsClient
{
    /// <inheritdoc cref="ProjectsClient.ListAsync"/>
    Task<IReadOnlyList<ProjectSnapshot>> ListAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ProjectsClient.GetAsync"/>
    Task<ProjectDetails> GetAsync(string name, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ProjectsClient.CreateAsync"/>
    Task<ProjectChangeResult> CreateAsync(
        ProjectRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ProjectsClient.SetQuotasAsync"/>
    Task<ProjectChangeResult> SetQuotasAsync(
        string name,
        ProjectQuotas quotas,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ProjectsClient.DeleteAsync"/>
    Task<ProjectChangeResult> DeleteAsync(
        string name,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ProjectsClient.ShareAsync"/>
    Task<ProjectChangeResult> ShareAsync(
        ProjectShare share,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ProjectsClient.UnshareAsync"/>
    Task<ProjectChangeResult> UnshareAsync(
        ProjectShare share,
        CancellationToken cancellationToken = default
    );
}
