using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client.Trust;

/// <summary>API keys and the audit log, for administrators.</summary>
public sealed class KeysClient : IKeysClient
{
    private readonly GatewayTransport _transport;

    internal KeysClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Lists all keys, oldest first, including revoked and expired ones.</summary>
    /// <exception cref="OrleansMlException"><c>forbidden</c> if the caller is not an administrator. Also thrown if the server does not respond.</exception>
    public Task<IReadOnlyList<ApiKeySnapshot>> ListAsync(
        CancellationToken cancellationToken = default
    ) => Path().GetAsync<IReadOnlyList<ApiKeySnapshot>>(cancellationToken);

    /// <summary>
    /// Creates a key. Its secret is returned only in this response. If an earlier attempt succeeded but its response was lost, no secret
    /// is returned; rotate the key in that case.
    /// </summary>
    /// <exception cref="OrleansMlException"><c>invalid_input</c>; <c>conflict</c> when the name is taken. Also thrown if the server does not respond.</exception>
    public Task<ApiKeyAnswer> CreateAsync(
        ApiKeyRequest request,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        return Path()
            .PostAsync<ApiKeyAnswer>(
                GatewayContent.Json(request with { CommandId = request.CommandId ?? NewCommand() }),
                cancellationToken
            );
    }

    /// <summary>Replaces a key's secret.</summary>
    /// <param name="id">The key's id.</param>
    /// <param name="grace">How long the old secret remains valid; null: one day.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">No such key; <c>conflict</c> when it is revoked or expired. Also thrown if the server does not respond.</exception>
    public Task<ApiKeyAnswer> RotateAsync(
        string id,
        TimeSpan? grace = null,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(id, "rotate")
            .PostAsync<ApiKeyAnswer>(
                GatewayContent.Json(
                    new ApiKeyRotationRequest
                    {
                        GraceSeconds = grace?.TotalSeconds,
                        CommandId = NewCommand(),
                    }
                ),
                cancellationToken
            );

    /// <summary>Revokes a key; the response reports the silos on which the revocation is already in effect.</summary>
    /// <exception cref="OrleansMlException">No such key, or no response.</exception>
    public Task<ApiKeyAnswer> RevokeAsync(
        string id,
        CancellationToken cancellationToken = default
    ) =>
        Path().Add(id).With("commandId", NewCommand()).DeleteAsync<ApiKeyAnswer>(cancellationToken);

    /// <summary>Replaces a key's cluster-wide limits.</summary>
    /// <param name="id">The key's id.</param>
    /// <param name="limits">The limits; null: the cluster's default.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">No such key; <c>invalid_input</c> for a limit out of range. Also thrown if the server does not respond.</exception>
    public Task<ApiKeyAnswer> SetLimitsAsync(
        string id,
        LimitPolicy? limits,
        CancellationToken cancellationToken = default
    ) =>
        Path()
            .Add(id, "limits")
            .PutAsync<ApiKeyAnswer>(
                GatewayContent.Json(
                    new KeyLimitRequest { Limits = limits, CommandId = NewCommand() }
                ),
                cancellationToken
            );

    /// <summary>Gets a key's usage today and this month, its limits and its remaining quota.</summary>
    /// <param name="id">The key's ID; null: the calling key.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">No such key, or no response; also <c>not_found</c> if the calling key has no limits.</exception>
    public Task<UsageAnswer> UsageAsync(
        string? id = null,
        CancellationToken cancellationToken = default
    ) =>
        (
            id is null ? _transport.At("api/v1/usage") : Path().Add(id, "usage")
        ).GetAsync<UsageAnswer>(cancellationToken);

    /// <summary>Gets a page of the audit log, newest first.</summary>
    /// <param name="actor">Exactly this actor; null: any.</param>
    /// <param name="action">An action prefix; null: any.</param>
    /// <param name="subject">A subject prefix; null: any.</param>
    /// <param name="before">Records older than this id; null: the newest.</param>
    /// <param name="limit">1 to 500.</param>
    /// <param name="request">Exactly this request's id; null: any.</param>
    /// <param name="from">Not before this time; null: any.</param>
    /// <param name="to">Not after this time; null: any.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException"><c>forbidden</c> if the caller is not an administrator. Also thrown if the server does not respond.</exception>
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
