using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Tokens with which an Orleans client calls grains.</summary>
public sealed class TokensClient : ITokensClient
{
    private readonly GatewayTransport _transport;

    internal TokensClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Issues a token with at most the permissions of this client's key or token.</summary>
    /// <param name="request">The token's permissions. Default: all permissions of this client.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException"><c>forbidden</c> if the request exceeds this client's permissions. Also thrown if the server does not respond.</exception>
    public Task<ClusterTokenAnswer> IssueAsync(
        ClusterTokenRequest? request = null,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("api/v1/cluster-tokens")
            .PostAsync<ClusterTokenAnswer>(
                GatewayContent.Json(request ?? new ClusterTokenRequest()),
                cancellationToken
            );

    /// <summary>Rotates the token signing key; existing tokens remain valid until they expire. For administrators.</summary>
    /// <exception cref="OrleansMlException"><c>conflict</c> if the key was just rotated, possibly by an earlier attempt. Also thrown if the server does not respond.</exception>
    public Task<ClusterKeyAnswer> RotateKeyAsync(CancellationToken cancellationToken = default) =>
        _transport
            .At("api/v1/cluster-tokens")
            .Add("key", "rotate")
            .PostAsync<ClusterKeyAnswer>(cancellationToken);
}
