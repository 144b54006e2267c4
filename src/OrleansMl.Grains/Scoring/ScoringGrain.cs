using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Security;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Grains.Scoring;

/// <summary>Stateless entry point through which Orleans clients submit scoring jobs.</summary>
[GrainType("scoring")]
[StatelessWorker]
[Reentrant]
internal sealed class ScoringGrain(
    ScoringSubmission jobs,
    IProjects projects,
    ModelScopeGuard scope
) : Grain, IScoringGrain
{
    public async Task<InferenceJobSnapshot> SubmitAsync(
        string document,
        CancellationToken cancellationToken
    )
    {
        List<ResourceUse> uses = [.. ScoringSubmission.GetUses(document)];
        projects.Require(this.GetPrimaryKeyString(), uses);
        await scope.RequireAsync(ChangeNotes.Grant, uses, cancellationToken);

        return await jobs.SubmitAsync(
            document,
            this.GetPrimaryKeyString(),
            ChangeNotes.RequireModel,
            ChangeNotes.CallerOr(""),
            cancellationToken
        );
    }
}
