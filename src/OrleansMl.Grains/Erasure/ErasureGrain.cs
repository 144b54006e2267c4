using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Security;
using OrleansMl.Services.Erasure;

namespace OrleansMl.Grains.Erasure;

/// <summary>The entrance to erasures for grain calls. The database holds their state.</summary>
[GrainType("erasure")]
[StatelessWorker]
[Reentrant]
internal sealed class ErasureGrain(Erasures erasures, IErasureStore store) : Grain, IErasureGrain
{
    private string Id => this.GetPrimaryKeyString();

    public async Task<ErasureReceipt> SubmitAsync(
        ErasureRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request is null)
            throw new InvalidInputException("Expected an erasure request, got null.");

        RequireAccess(ErasureAccess.ProjectOf(request));
        var receipt = await erasures.SubmitAsync(
            request with
            {
                Id = Id,
            },
            ChangeNotes.CallerOr("application"),
            cancellationToken
        );
        ChangeNotes.Add(ErasureAccess.Describe(request, receipt));
        return receipt;
    }

    public async Task<ErasureReceipt> GetAsync(CancellationToken cancellationToken)
    {
        var (record, state) = (
            ResourceName.IsValid(Id) ? await store.FindAsync(Id, cancellationToken) : null
        ) ?? throw new NotFoundException($"Erasure '{Id}' was not found.");
        RequireAccess(record.Project);
        return await erasures.GetReceiptAsync(Id, record, state.Receipt, cancellationToken);
    }

    private static void RequireAccess(string? project)
    {
        if (
            ChangeNotes.Grant is { } caller
            && ErasureAccess.FindDenial(caller, project) is { } denial
        )
            throw new AccessRefusedException(denial);
    }
}
