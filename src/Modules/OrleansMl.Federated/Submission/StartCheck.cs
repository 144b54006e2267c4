using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Federated.Rounds;
using OrleansMl.Services.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Submission;

/// <summary>Rejects the models that devices cannot or must not train, and finds those that need a training graph.</summary>
internal sealed class StartCheck(
    StartModel models,
    TrainingStarts starts,
    RoundFiles files,
    TrainingGraphs graphs
) : IStartCheck
{
    public async Task CheckAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        var requiresGraph = spec.Model.Tuning is not null || Newton.VariantOf(spec) is not null;
        if (spec.Model.Start is { } start)
            (_, requiresGraph) = await InspectAsync(
                spec,
                await models.FindAsync(start, template: null, cancellationToken),
                cancellationToken
            );

        if (requiresGraph || spec.Model.Graph is true || spec.Evaluation is { OnDevices: true })
            await graphs.CheckAsync(spec, cancellationToken);
    }

    public async Task<bool> CanUseNewtonAsync(
        FederatedSpec spec,
        CancellationToken cancellationToken
    ) =>
        AdditiveModels.FindObstacle(await FindPlanAsync(spec, cancellationToken)) is null
        && await graphs.CanBuildAsync(spec, cancellationToken);

    public async Task CheckConditionsAsync(FederatedSpec spec, CancellationToken cancellationToken)
    {
        if (ConditionMetrics.RulesOf(spec).Any())
            ConditionMetrics.Check(spec, await FindPlanAsync(spec, cancellationToken));
    }

    /// <summary>Returns the version's plan, if it has one, and whether only a training graph can train it.</summary>
    /// <exception cref="InvalidInputException">The version is not for devices.</exception>
    public async Task<(ModelPlan? Plan, bool RequiresGraph)> InspectAsync(
        FederatedSpec spec,
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        if (version.Weights is not { } weights)
        {
            FindAdded(spec, plan: null);
            return (null, true);
        }

        var plan = await starts.FindPlanAsync(version, cancellationToken);
        if (plan is { Family.Traits.HasGradients: false })
            throw new InvalidInputException(
                $"{version.Id} is a boosted tree model, which has no gradients. Start from a neural network or a linear model."
            );

        using var file = await files.AcquireAsync(weights, cancellationToken);
        if (HasTrainingRows(file.Path))
            throw new InvalidInputException(
                $"{version.Id} is or contains a kernel model. Kernel models are not sent to devices, because their weights contain training rows. Start from a neural network or a linear model."
            );

        if (plan?.Heads.Any(static head => head.Type is FeatureType.Representation) == true)
            throw new InvalidInputException(
                $"{version.Id} outputs a representation (an embedding). Embedding models can be trained only in the cluster, not on devices. Start from a model that predicts a target."
            );

        var requiresGraph =
            FindAdded(spec, plan) is not null
            || spec.Model.Tuning is not null
            || Newton.VariantOf(spec) is not null
            || plan?.Graph is not null
            || version.Signature.Inputs.Any(static input => input.Preprocessed);
        return (plan, requiresGraph);
    }

    /// <summary>Returns what a job's features add to its start, or null if it does not have both.</summary>
    /// <exception cref="InvalidInputException">The start cannot grow in this way.</exception>
    public static AddedFeatures? FindAdded(FederatedSpec spec, ModelPlan? plan)
    {
        if (!TableFeatures.Grows(spec.Model))
            return null;

        var isConverted =
            Newton.VariantOf(spec) is not null && AdditiveModels.FindObstacle(plan) is null;
        return AddedFeatures.Find(
            spec.Model.Start!.Value,
            isConverted ? AdditiveModels.Plan(plan!) : plan,
            TableFeatures.Of(spec.Model)!
        );
    }

    private async Task<ModelPlan?> FindPlanAsync(
        FederatedSpec spec,
        CancellationToken cancellationToken
    ) =>
        spec.Model.Start is { } start
        && await models.FindAsync(start, template: null, cancellationToken)
            is { Weights: not null } version
            ? await starts.FindPlanAsync(version, cancellationToken)
            : null;

    /// <summary>Reads the weights rather than the plan, because an ensemble has no plan but may have a kernel model as a member.</summary>
    private static bool HasTrainingRows(string weights)
    {
        using var source = SafetensorsSource.Open(weights);
        return source.Header.Entries.Any(entry =>
            entry.Name.EndsWith($".{ParameterNames.Centers}", StringComparison.Ordinal)
        );
    }
}
