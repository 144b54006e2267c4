using OrleansMl.Client.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Erasure;

/// <inheritdoc cref="IErasuresClient"/>
public sealed class ErasuresClient : IErasuresClient
{
    private readonly GatewayTransport _transport;

    internal ErasuresClient(GatewayTransport transport) => _transport = transport;

    private GatewayPath Root => _transport.At("api/v1/erasures");

    /// <inheritdoc/>
    public Task<ErasureReceipt> SubmitAsync(
        ErasureRequest request,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        var id = request.Id ?? $"erasure-{CommandId.New(_transport.Options.TimeProvider)}";
        return Root.PostAsync<ErasureReceipt>(
            GatewayContent.Json(request with { Id = id }),
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public async Task<ErasureReceipt> WaitAsync(
        string id,
        CancellationToken cancellationToken = default
    )
    {
        // A receipt outlives its task.
        var receipt = await GetAsync(id, cancellationToken);
        if (receipt.FinishedAt is not null)
            return receipt;

        await foreach (
            var task in new WorkClient(_transport).WatchAsync(receipt.Id, cancellationToken)
        )
        {
            if (task.Phase is WorkPhase.Failed or WorkPhase.Cancelled)
                throw new ConflictException(
                    $"Erasure '{task.Id}' did not finish ({task.Error ?? "cancelled"}). Continue it with: oml task resume {task.Id}"
                );
        }
        return await GetAsync(id, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<ErasureReceipt> GetAsync(
        string id,
        CancellationToken cancellationToken = default
    ) => Root.Add(id).GetAsync<ErasureReceipt>(cancellationToken);

    /// <inheritdoc/>
    public Task<IReadOnlyList<ErasureRecord>> ListAsync(
        CancellationToken cancellationToken = default
    ) => Root.GetAsync<IReadOnlyList<ErasureRecord>>(cancellationToken);

    /// <inheritdoc/>
    public Task RevokeAsync(string id, CancellationToken cancellationToken = default) =>
        Root.Add(id).DeleteAsync(cancellationToken);
}
