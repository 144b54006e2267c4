using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Client.Erasure;

/// <summary>Erases everything that is stored about some people or other entities. Requires the admin role.</summary>
public interface IErasuresClient
{
    /// <summary>Starts an erasure, and returns its receipt without the findings.</summary>
    Task<ErasureReceipt> SubmitAsync(
        ErasureRequest request,
        CancellationToken cancellationToken = default
    );

    /// <summary>Waits for an erasure's task, and returns its receipt. Check <see cref="ErasureReceipt.IsComplete"/>.</summary>
    /// <exception cref="Contracts.ConflictException">The task failed or was cancelled.</exception>
    Task<ErasureReceipt> WaitAsync(string id, CancellationToken cancellationToken = default);

    /// <summary>Returns an erasure's receipt.</summary>
    Task<ErasureReceipt> GetAsync(string id, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the records of all erasures, oldest first. Pass one as <see cref="ErasureRequest.Record"/> to apply it to a restored backup.
    /// </summary>
    Task<IReadOnlyList<ErasureRecord>> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>Deletes an erasure's hashes and receipts, so that its values can be stored again. Erased data is not restored.</summary>
    Task RevokeAsync(string id, CancellationToken cancellationToken = default);
}
