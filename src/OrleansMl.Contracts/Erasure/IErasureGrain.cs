using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Erasure;

/// <summary>Erases everything that is stored about some people. The grain's key is the erasure's ID, which also names its task.</summary>
[Alias("oml.IErasureGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Task)]
public interface IErasureGrain : IGrainWithStringKey
{
    /// <summary>Records the erasure, and starts its task. The key replaces the request's ID. Repeating the call returns the same erasure.</summary>
    /// <exception cref="InvalidInputException">The request is invalid.</exception>
    /// <exception cref="ConflictException">The ID was used for other values or options.</exception>
    [ClientAccess(Permission.Administer, Action = "erasure.submit", Kind = "erasure")]
    [Alias("Submit")]
    Task<ErasureReceipt> SubmitAsync(ErasureRequest request, CancellationToken cancellationToken);

    /// <summary>Returns the receipt.</summary>
    /// <exception cref="NotFoundException">No such erasure.</exception>
    [ClientAccess(Permission.Administer, Action = "erasure.read", Kind = "erasure")]
    [Alias("Get")]
    Task<ErasureReceipt> GetAsync(CancellationToken cancellationToken);
}
