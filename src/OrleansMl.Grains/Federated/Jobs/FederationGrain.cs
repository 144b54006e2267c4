using Orleans.Concurrency;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Trust;
using OrleansMl.Services.Federated.Starting;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Stateless entry point through which Orleans clients submit federated jobs.</summary>
[GrainType("federation")]
[StatelessWorker]
[Reentrant]
internal sealed class FederationGrain(FederatedSubmission jobs) : Grain, IFederationGrain
{
    public Task<FederatedJobSnapshot> SubmitAsync(
        string document,
        CancellationToken cancellationToken
    ) =>
        jobs.SubmitAsync(
            document,
            ChangeNotes.RequireModel,
            ChangeNotes.CallerOr(""),
            cancellationToken,
            this.GetPrimaryKeyString()
        );
}
