using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>The interface of <see cref="KeysClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IKeysClient
{
    /// <inheritdoc cref="KeysClient.ListAsync"/>
    Task<IReadOnlyList<ApiKeySnapshot>> ListAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeysClient.CreateAsync"/>
    Task<ApiKeyResponse> CreateAsync(
        ApiKeyRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="KeysClient.RotateAsync"/>
    Task<ApiKeyResponse> RotateAsync(
        string id,
        TimeSpan? grace = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="KeysClient.RevokeAsync"/>
    Task<ApiKeyResponse> RevokeAsync(string id, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="KeysClient.SetLimitsAsync"/>
    Task<ApiKeyResponse> SetLimitsAsync(
        string id,
        LimitPolicy? limits,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="KeysClient.UsageAsync"/>
    Task<UsageResponse> UsageAsync(
        string? id = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="KeysClient.AuditAsync"/>
    Task<AuditPage> AuditAsync(
        string? actor = null,
        string? action = null,
        string? subject = null,
        long? before = null,
        int limit = 100,
        string? request = null,
        DateTimeOffset? from = null,
        DateTimeOffset? to = null,
        CancellationToken cancellationToken = default
    );
}
