using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Trust;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Grains.Scoring;

/// <summary>Stateless entry point through which Orleans clients submit scoring jobs.</summary>
[GrainType("scoring")]
[StatelessWorker]
[Reentrant]
internal sealed class ScoringGrain(ScoringSubmission jobs) : Grain, IScoringGrain
{
    public Task<InferenceJobSnapshot> SubmitAsync(
        string document,
        CancellationToken cancellationToken
    ) =>
        jobs.SubmitAsync(
            document,
            this.GetPrimaryKeyString(),
            ChangeNotes.RequireModel,
            ChangeNotes.CallerOr(""),
            cancellationToken
        );
}
