using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Issues access tokens, which authenticate an Orleans client's grain calls.</summary>
public sealed class TokensClient : ITokensClient
{
    private readonly GatewayTransport _transport;

    internal TokensClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Issues an access token. The new token cannot have more permissions than the API key or token that this client uses.</summary>
    /// <param name="request">The token's permissions. By default, the token has all permissions of this client.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The request asks for permissions that this client lacks (<c>forbidden</c>), or the cluster did not respond.</exception>
    public Task<ClusterTokenResponse> IssueAsync(
        ClusterTokenRequest? request = null,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("api/v1/cluster-tokens")
            .PostAsync<ClusterTokenResponse>(
                GatewayContent.Json(request ?? new ClusterTokenRequest()),
                cancellationToken
            );

    /// <summary>Rotates the key that signs tokens. Existing tokens remain valid until they expire. The caller must be an administrator.</summary>
    /// <exception cref="OrleansMlException">
    /// The signing key was rotated moments ago (<c>conflict</c>), or the cluster did not respond. You can also get a conflict if your own call succeeded and the client then retried it.
    /// </exception>
    public Task<ClusterKeyResponse> RotateKeyAsync(CancellationToken cancellationToken = default) =>
        _transport
            .At("api/v1/cluster-tokens")
            .Add("key", "rotate")
            .PostAsync<ClusterKeyResponse>(cancellationToken);
}
