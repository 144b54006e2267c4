using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>The interface of <see cref="TokensClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface ITokensClient
{
    /// <inheritdoc cref="TokensClient.IssueAsync"/>
    Task<ClusterTokenResponse> IssueAsync(
        ClusterTokenRequest? request = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="TokensClient.RotateKeyAsync"/>
    Task<ClusterKeyResponse> RotateKeyAsync(CancellationToken cancellationToken = default);
}
