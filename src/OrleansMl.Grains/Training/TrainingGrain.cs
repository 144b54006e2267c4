using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Training;

namespace OrleansMl.Grains.Training;

/// <summary>Stateless entry point through which Orleans clients submit and validate training configurations.</summary>
[GrainType("training")]
[StatelessWorker]
[Reentrant]
internal sealed class TrainingGrain(
    RunSubmission runs,
    RunPromotions promotions,
    ModelScopeGuard scope
) : Grain, ITrainingGrain
{
    public async Task<TrainingRunSnapshot> SubmitAsync(
        string yaml,
        CancellationToken cancellationToken
    )
    {
        await scope.RequireAsync(ChangeNotes.Grant, RunSubmission.GetUses(yaml), cancellationToken);
        var run = await runs.SubmitAsync(
            yaml,
            this.GetPrimaryKeyString(),
            ChangeNotes.CallerOr(""),
            priority: 0,
            reuse: false,
            ChangeNotes.RequireModel,
            cancellationToken
        );
        ChangeNotes.Add($"model {run.Spec.Model}, data {run.Spec.Dataset}");
        return run;
    }

    public async Task<RunCheck> CheckAsync(string yaml, CancellationToken cancellationToken)
    {
        // The check ignores the grain's key, and stores the rows that it joins with features.
        List<ResourceUse> uses = [.. RunSubmission.GetUses(yaml)];
        ChangeNotes.Require(ResourceKind.Task, uses[0].Name);
        await scope.RequireAsync(ChangeNotes.Grant, uses, cancellationToken);

        return await runs.CheckAsync(yaml, ChangeNotes.RequireModel, cancellationToken);
    }

    public async Task<RunPromotion> PromoteAsync(
        bool checkOnly,
        bool always,
        CancellationToken cancellationToken
    )
    {
        var id = this.GetPrimaryKeyString();
        var run = await GrainFactory.GetGrain<ITrainingRunGrain>(id).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Training run '{id}' was not found.");
        ChangeNotes.RequireModel(run.Spec.Model);

        var promotion = await promotions.AdvanceAsync(run, checkOnly, always, cancellationToken);
        ChangeNotes.Add($"{run.Version}: {promotion.State}");
        return promotion;
    }
}
