using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>Lets administrators manage API keys and read the audit log.</summary>
public sealed class KeysClient : IKeysClient
{
    private readonly GatewayTransport _transport;

    internal KeysClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Lists all keys, oldest first, including revoked and expired ones.</summary>
    /// <exception cref="OrleansMlException">The caller is not an administrator (<c>forbidden</c>), or the cluster did not respond.</exception>
    public Task<IReadOnlyList<ApiKeySnapshot>> ListAsync(
        CancellationToken cancellationToken = default
    ) => Path().GetAsync<IReadOnlyList<ApiKeySnapshot>>(cancellationToken);

    /// <summary>
    /// Creates an API key. The key's secret is returned only once, when the key is created. If that response is lost and the client
    /// retries, you get the key without its secret. In that case, rotate the key to get a new secret.
    /// </summary>
    /// <exception cref="OrleansMlException">
    /// The request is invalid (<c>invalid_input</c>), the key's name is already taken (<c>conflict</c>), or the cluster did not respond.
    /// </exception>
    public Task<ApiKeyResponse> CreateAsync(
        ApiKeyRequest request,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        return Path()
            .PostAsync<ApiKeyResponse>(
                GatewayContent.Json(request with { CommandId = request.CommandId ?? NewCommand() }),
                cancellationToken
            );
    }

    /// <summary>Replaces a key's secret.</summary>
    /// <param name="id">The key's ID.</param>
    /// <param name="grace">How long the old secret remains valid, or null for one day.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The key does not exist, the key is revoked or expired (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<ApiKeyResponse> RotateAsync(
        string id,
        TimeSpan? grace = null,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(id, "rotate")
            .PostAsync<ApiKeyResponse>(
                GatewayContent.Json(
                    new ApiKeyRotationRequest
                    {
                        GraceSeconds = grace?.TotalSeconds,
                        CommandId = NewCommand(),
                    }
                ),
                cancellationToken
            );

    /// <summary>Revokes an API key. The response shows on which silos the revocation is already in effect.</summary>
    /// <exception cref="OrleansMlException">The key does not exist, or the cluster did not respond.</exception>
    public Task<ApiKeyResponse> RevokeAsync(
        string id,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(id)
            .With("commandId", NewCommand())
            .DeleteAsync<ApiKeyResponse>(cancellationToken);

    /// <summary>Replaces an API key's rate limits and quotas, which apply across the whole cluster.</summary>
    /// <param name="id">The key's ID.</param>
    /// <param name="limits">The new limits, or null to use the cluster's default limits.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The key does not exist, a limit is out of range (<c>invalid_input</c>), or the cluster did not respond.</exception>
    public Task<ApiKeyResponse> SetLimitsAsync(
        string id,
        LimitPolicy? limits,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(id, "limits")
            .PutAsync<ApiKeyResponse>(
                GatewayContent.Json(
                    new KeyLimitRequest { Limits = limits, CommandId = NewCommand() }
                ),
                cancellationToken
            );

    /// <summary>Gets an API key's limits, its remaining quota, and its usage for the current day and month.</summary>
    /// <param name="id">The key's ID, or null for the key that this client uses.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The key does not exist, or the cluster did not respond. You also get <c>not_found</c> if you request your own key's usage and that key has no limits.</exception>
    public Task<UsageResponse> UsageAsync(
        string? id = null,
        CancellationToken cancellationToken = default
    ) =>
        (
            id is null ? _transport.At("api/v1/usage") : Path().Add(id, "usage")
        ).GetAsync<UsageResponse>(cancellationToken);

    /// <summary>Gets a page of the audit log, newest first.</summary>
    /// <param name="actor">Selects records by who performed the action. Pass the exact name, or null for everyone.</param>
    /// <param name="action">Selects the records whose action starts with this prefix, such as <c>model.alias</c>. Pass null for all actions.</param>
    /// <param name="subject">Selects the records whose resource starts with this prefix, such as <c>model/</c>. Pass null for all resources.</param>
    /// <param name="before">Selects the records that are older than the one with this ID. Pass null to start with the newest record.</param>
    /// <param name="limit">The maximum number of records, 1 to 500.</param>
    /// <param name="request">The ID of the request whose records are returned, or null for all requests.</param>
    /// <param name="from">The earliest time of the records to return, or null for no lower bound.</param>
    /// <param name="to">The latest time of the records to return, or null for no upper bound.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The caller is not an administrator (<c>forbidden</c>), or the cluster did not respond.</exception>
    public Task<AuditPage> AuditAsync(
        string? actor = null,
        string? action = null,
        string? subject = null,
        long? before = null,
        int limit = 100,
        string? request = null,
        DateTimeOffset? from = null,
        DateTimeOffset? to = null,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("api/v1/audit")
            .With("actor", actor)
            .With("action", action)
            .With("subject", subject)
            .With("before", before)
            .With("limit", limit)
            .With("request", request)
            .With("from", from?.ToString("O"))
            .With("to", to?.ToString("O"))
            .GetAsync<AuditPage>(cancellationToken);

    private GatewayPath Path() => _transport.At("api/v1/keys");

    private string NewCommand() => CommandId.New(_transport.Options.TimeProvider);
}
