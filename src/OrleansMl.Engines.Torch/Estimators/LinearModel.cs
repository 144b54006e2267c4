using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Solvers;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>A linear or logistic model that is solved and scored without LibTorch, which takes longer to load than most such models to fit.</summary>
/// <param name="plan">The model.</param>
/// <param name="arrays">The weights and then the biases of each output.</param>
internal sealed class LinearModel(ModelPlan plan, IReadOnlyList<float[]> arrays) : IFittedModel
{
    /// <inheritdoc/>
    public double Length => 1;

    /// <inheritdoc/>
    public TrainedModelParameters Trained =>
        new(
            plan,
            [
                .. ParameterNames
                    .Of(plan)
                    .Zip(
                        arrays,
                        (spec, values) => new NamedParameter(spec.Name, spec.Shape, values)
                    ),
            ]
        );

    /// <summary>Fits a model whose optimizer is Newton's method.</summary>
    /// <param name="plan">The model and its penalty.</param>
    /// <param name="table">The training rows.</param>
    /// <param name="pulse">Called before each pass over the rows; may throw to stop.</param>
    public static LinearModel Fit(TrainingPlan plan, SplitTable table, Action pulse)
    {
        var rows = new DesignRows(table, plan.Model);
        List<double[]> arrays =
        [
            .. ParameterNames.Of(plan.Model).Select(spec => new double[spec.Elements]),
        ];
        foreach (var (i, head) in plan.Model.Heads.Index())
        {
            var penalty = plan.Trainer.Optimizer.Penalty;
            var solver = new SolvedHead(head, table.Targets[i], rows, penalty, pulse);
            for (var step = 0; step < NewtonTrainer.MaxSteps; step++)
            {
                if (!solver.Step(arrays[2 * i], arrays[(2 * i) + 1]))
                    break;
            }
        }

        return new LinearModel(
            plan.Model,
            arrays.ConvertAll(array => Array.ConvertAll(array, value => (float)value))
        );
    }

    /// <inheritdoc/>
    public IReadOnlyList<HeadPrediction> Predict(SplitTable table, int first, int rows)
    {
        var design = new DesignRows(table, plan);
        return
        [
            .. plan.Heads.Select(
                (head, i) =>
                    PredictionOf(
                        head,
                        design.Score(arrays[2 * i], arrays[(2 * i) + 1], first, rows)
                    )
            ),
        ];
    }

    /// <inheritdoc/>
    public void Dispose() { }

    private static HeadPrediction PredictionOf(HeadPlan head, double[] scores)
    {
        // Trees have one score for two classes: the difference between the two.
        if (head is { Type: FeatureType.Category, Classes.Count: 2 })
            scores = [.. scores.Chunk(2).Select(pair => pair[1] - pair[0])];
        return FittedTrees.Answer(head, scores);
    }
}
