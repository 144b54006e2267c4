using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Online;

namespace OrleansMl.Services.Training.Online;

/// <summary>Plans how an online run continues from another version of its model.</summary>
public sealed class OnlineContinuations(
    IGrainFactory grains,
    RunSubmission submission,
    TrainingStarts starts,
    IProjects projects
)
{
    /// <summary>Describes what a run does if a version gets an alias; null if the run is not affected.</summary>
    public async Task<OnlineEffect?> PreviewAsync(
        TrainingRunSnapshot run,
        ModelVersionId candidate,
        string alias,
        CancellationToken cancellationToken
    )
    {
        var spec = run.Spec;
        var isFollowed = alias is PromotionPolicy.ChampionAlias || alias == spec.PromotionAlias;
        if (
            spec.Topic is null
            || run.EndedAt is not null
            || spec.Model != candidate.Name
            || !isFollowed
        )
            return null;

        if (candidate == run.Version)
            return new(Continues: true, $"The run continues from {candidate}.");

        var plan = await PlanAsync(run.Id, spec, candidate, cancellationToken);
        if (plan.Obstacle is { } obstacle)
            return new(Continues: false, obstacle);

        var needs =
            plan.NewColumns.Count == 0
                ? ""
                : $" It skips events that lack {string.Join(" or ", plan.NewColumns.Select(column => $"'{column}'"))}.";
        return new(Continues: true, $"The run continues from {candidate}.{needs}");
    }

    internal async Task<ContinuationPlan> PlanAsync(
        TrainingRunId run,
        TrainingRunSpec spec,
        ModelVersionId id,
        CancellationToken cancellationToken
    )
    {
        var version = await grains
            .GetGrain<IModelVersionGrain>($"{id}")
            .GetAsync(cancellationToken);
        if (version is null)
            return Reject("It has no ONNX file.");
        if (
            await starts.FindPlanAsync(version, cancellationToken) is
            { Family.Traits.HasGradients: false }
        )
            return Reject(
                "It consists of boosted trees, and only linear models and networks learn online."
            );

        string? reason = null;
        foreach (var yaml in ContinuedConfigs.List(spec, version).Distinct())
        {
            try
            {
                var config = TrainingConfigParser.Parse(yaml);
                projects.Require(run.Value, config.GetUses());
                var (planned, plan, _) = await submission.CreateSpecAsync(
                    config,
                    cancellationToken
                );
                if (ContinuedConfigs.FindLoss(plan, version) is not { } loss)
                    return Accept(spec, planned, version.Signature);

                reason ??= loss;
            }
            catch (Exception error)
                when (error
                        is InvalidInputException
                            or NotFoundException
                            or ConflictException
                            or AccessRefusedException
                )
            {
                reason ??= error.Message;
            }
        }
        return Reject(reason!);

        ContinuationPlan Reject(string cause) =>
            new(
                Spec: null,
                $"The run cannot continue from {id}, and registers no versions until that version is replaced or rolled back. {cause}"
            );
    }

    private static ContinuationPlan Accept(
        TrainingRunSpec spec,
        TrainingRunSpec planned,
        ModelSignature signature
    )
    {
        var continued = planned with
        {
            SubmittedConfig = spec.SubmittedConfig ?? spec.Config,
            SubmittedBy = spec.SubmittedBy,
            Priority = spec.Priority,
            Accelerator = spec.Accelerator,
        };
        var columns = ColumnsOf(continued);
        return new(continued, Obstacle: null)
        {
            Columns = columns,
            NewColumns = [.. columns.Except(ColumnsOf(spec))],
            NullableColumns =
            [
                .. signature
                    .Inputs.Where(input => input.AllowsMissing)
                    .Select(input => input.Column ?? input.Name),
            ],
        };
    }

    private static List<string> ColumnsOf(TrainingRunSpec spec) =>
        [
            .. (spec.Data?.Inputs ?? []).SelectMany(input => input.Feature?.Keys ?? [input.Column]),
            .. StoredConfigs.Get(spec.Config).Outputs.Select(output => output.Column),
        ];
}
