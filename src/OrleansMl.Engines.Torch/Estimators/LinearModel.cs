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
    /// <summary>Newton's method converges quadratically, so the step after one with this gain would change next to nothing.</summary>
    private const double FinalGain = 0.01;

    /// <summary>Rough solutions are enough to compare penalties.</summary>
    private const double RoughGain = 0.1;

    /// <summary>The penalties that it was fitted with.</summary>
    public required OptimizerConfig Optimizer { get; init; }

    /// <inheritdoc/>
    public double Length => 1;

    /// <inheritdoc/>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The weights and then the biases of each output.</summary>
    public IReadOnlyList<float[]> Arrays => arrays;

    /// <inheritdoc/>
    public TrainedModelParameters Trained =>
        new(
            plan,
            [
                .. ParameterNames
                    .Of(plan)
                    .Zip(arrays, (spec, values) =>
                        new NamedParameter(spec.Name, spec.Shape, values)
                    ),
            ]
        );

    /// <summary>Fits a model whose optimizer is Newton's method.</summary>
    /// <param name="plan">The model and its penalty.</param>
    /// <param name="table">The training rows.</param>
    /// <param name="pulse">Called before each pass over the rows; may throw to stop.</param>
    public static LinearModel Fit(TrainingPlan plan, SplitTable table, Action pulse) =>
        Fit(
            plan.Model,
            table,
            PenaltyTuning.Choose(plan, table, pulse),
            Zeros(plan.Model),
            isRough: false,
            pulse
        );

    /// <summary>Returns the weights and then the biases of each output, all zero.</summary>
    public static List<double[]> Zeros(ModelPlan model) =>
        [.. ParameterNames.Of(model).Select(spec => new double[spec.Elements])];

    /// <summary>Fits a model, beginning at <paramref name="arrays"/> and leaving the solution there. A rough fit stops earlier.</summary>
    public static LinearModel Fit(
        ModelPlan model,
        SplitTable table,
        OptimizerConfig optimizer,
        List<double[]> arrays,
        bool isRough,
        Action pulse
    )
    {
        var rows = new DesignRows(table, model, optimizer.CategoryPenalties);
        var lastGain = isRough && rows.HasVocabulary ? RoughGain : FinalGain;
        var haveAllConverged = true;
        foreach (var (i, head) in model.Heads.Index())
        {
            var solver = new SolvedHead(head, table.Targets[i], rows, optimizer.Penalty, pulse)
            {
                IsRough = isRough,
            };
            var hasConverged = false;
            for (var step = 0; step < NewtonTrainer.MaxSteps && !hasConverged; step++)
            {
                var hasMoved = solver.Step(arrays[2 * i], arrays[(2 * i) + 1]);
                hasConverged =
                    !hasMoved
                    || ((isRough || rows.HasVocabulary) && solver.RelativeGain < lastGain);
            }
            haveAllConverged &= hasConverged;
        }

        return new LinearModel(
            model,
            arrays.ConvertAll(array => Array.ConvertAll(array, value => (float)value))
        )
        {
            Optimizer = optimizer,
            Notes = haveAllConverged ? [] : [NewtonTrainer.StepLimitNote],
        };
    }

    /// <summary>Returns a copy in which the weights of an input are multiplied by a factor for each head and feature.</summary>
    public LinearModel Rescale(InputPlan input, Func<int, int, double> factorOf)
    {
        var offset = plan
            .Inputs.TakeWhile(other => other.Name != input.Name)
            .Sum(other => other.Width);
        List<float[]> copies = [.. arrays.Select(array => (float[])array.Clone())];
        for (var head = 0; head < plan.Heads.Count; head++)
        {
            var weights = copies[2 * head];
            for (var first = offset; first < weights.Length; first += plan.CombinerWidth)
            {
                for (var feature = 0; feature < input.Width; feature++)
                    weights[first + feature] *= (float)factorOf(head, feature);
            }
        }
        return new LinearModel(plan, copies) { Optimizer = Optimizer };
    }

    /// <inheritdoc/>
    public IReadOnlyList<HeadPrediction> Predict(SplitTable table, int first, int rows) =>
        [
            .. Score(table, first, rows)
                .Select(
                    (scores, i) =>
                        FittedTrees.Answer(plan.Heads[i], scores).WithExposures(table, i, first)
                ),
        ];

    /// <summary>Returns each output's scores for all rows. As with trees, two classes have one score: the difference between the two.</summary>
    public List<double[]> Score(SplitTable table) => Score(table, 0, table.Rows);

    /// <inheritdoc/>
    public void Dispose() { }

    private List<double[]> Score(SplitTable table, int first, int rows)
    {
        var design = new DesignRows(table, plan);
        return [.. plan.Heads.Select(ScoreHead)];

        double[] ScoreHead(HeadPlan head, int index)
        {
            var scores = design.Score(arrays[2 * index], arrays[(2 * index) + 1], first, rows);
            return head is { Type: FeatureType.Category, Classes.Count: 2 }
                ? [.. scores.Chunk(2).Select(pair => pair[1] - pair[0])]
                : scores;
        }
    }
}
