using Orleans.Concurrency;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Submission;
using OrleansMl.Services.Projects;

namespace OrleansMl.Federated.Jobs;

/// <summary>Stateless entry point through which Orleans clients submit federated jobs.</summary>
[GrainType("federation")]
[StatelessWorker]
[Reentrant]
internal sealed class FederationGrain(FederatedSubmission jobs, ModelScopeGuard scope)
    : Grain,
        IFederationGrain
{
    public async Task<FederatedJobSnapshot> SubmitAsync(
        string document,
        CancellationToken cancellationToken
    )
    {
        await scope.RequireAsync(
            ChangeNotes.Grant,
            FederatedSubmission.Read(document).GetUses(),
            cancellationToken
        );
        return await jobs.SubmitAsync(
            document,
            ChangeNotes.RequireModel,
            ChangeNotes.CallerOr(""),
            cancellationToken,
            this.GetPrimaryKeyString()
        );
    }
}
