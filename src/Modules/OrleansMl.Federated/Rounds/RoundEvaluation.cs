using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Services.Training;

namespace OrleansMl.Federated.Rounds;

/// <summary>Scores a round's weights on the job's central dataset.</summary>
internal sealed class RoundEvaluation(
    IGrainFactory grains,
    TrainingStarts starts,
    IModelFileEvaluator? evaluator = null
)
{
    /// <summary>Checks before the first round that the job's weights can be evaluated.</summary>
    /// <param name="start">The job's initial version.</param>
    /// <param name="central">The dataset, which must be set, and the split.</param>
    /// <exception cref="InvalidInputException">The weights cannot be evaluated; the message says why.</exception>
    public Task CheckAsync(
        ModelVersionSnapshot start,
        FederatedEvaluationSpec central,
        CancellationToken cancellationToken
    ) => FindAsync(start, central, cancellationToken);

    /// <summary>Evaluates a model file on the central dataset.</summary>
    /// <param name="start">The job's initial version, whose configuration defines the outputs.</param>
    /// <param name="model">The path of the model file with the weights.</param>
    /// <param name="central">The dataset, which must be set, and the split.</param>
    /// <exception cref="InvalidInputException">The dataset does not exist or is incompatible with the model.</exception>
    public async Task<Evaluation> ScoreAsync(
        ModelVersionSnapshot start,
        string model,
        FederatedEvaluationSpec central,
        CancellationToken cancellationToken
    )
    {
        var (scorer, plan, dataset) = await FindAsync(start, central, cancellationToken);
        return await scorer.ScoreAsync(
            model,
            start.Signature,
            plan.Heads,
            dataset,
            central.Split,
            cancellationToken
        );
    }

    /// <summary>Reduces the result of <see cref="ScoreAsync"/> to one loss: the mean log loss or squared error, summed over outputs.</summary>
    public async Task<double> FindLossAsync(
        ModelVersionSnapshot start,
        string model,
        FederatedEvaluationSpec central,
        CancellationToken cancellationToken
    )
    {
        var score = await ScoreAsync(start, model, central, cancellationToken);
        return (await FindLossesAsync(start, [score], central, cancellationToken))[0];
    }

    /// <summary>Computes the summed loss for models that are already evaluated.</summary>
    public async Task<IReadOnlyList<double>> FindLossesAsync(
        ModelVersionSnapshot start,
        IReadOnlyList<Evaluation> scores,
        FederatedEvaluationSpec central,
        CancellationToken cancellationToken
    )
    {
        var (_, plan, _) = await FindAsync(start, central, cancellationToken);
        return [.. scores.Select(score => LossOf(plan, score.Metrics))];
    }

    private static double LossOf(ModelPlan plan, IReadOnlyDictionary<string, double> scores) =>
        plan.Heads.Sum(head =>
        {
            if (head.Objective is not null)
                return scores[MetricNames.Loss];

            var name = MetricNames.Prefix(head.Name, plan.Heads.Count);
            if (head.Type is not FeatureType.Number)
                return scores[name + MetricNames.LogLoss];
            var error = scores[name + MetricNames.RootMeanSquaredError];
            return error * error;
        });

    private async Task<(
        IModelFileEvaluator Evaluator,
        ModelPlan Plan,
        DatasetManifest Dataset
    )> FindAsync(
        ModelVersionSnapshot start,
        FederatedEvaluationSpec central,
        CancellationToken cancellationToken
    )
    {
        if (evaluator is null)
            throw new InvalidInputException(
                "evaluation.dataset: this cluster does not support server-side evaluation. Remove 'evaluation.dataset'. To evaluate on devices instead, set 'devices_every'."
            );
        var id = central.Dataset
            ?? throw new InvalidInputException("The job's evaluation does not specify a dataset.");
        var plan = await starts.FindPlanAsync(start, cancellationToken)
            ?? throw new InvalidInputException(
                $"{start.Id} cannot be evaluated: it is an ensemble, or its training configuration or dataset is not available."
            );
        var dataset = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .GetVersionAsync(id.Version, cancellationToken)
            ?? throw new InvalidInputException($"Dataset version {id} was not found.");
        return (evaluator, plan, dataset);
    }
}
