using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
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

    /// <summary>The most scores that an evaluation holds in memory at a time.</summary>
    private const int MaxChunkScores = 1 << 20;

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
    /// <param name="heartbeat">Called before each pass over the rows; may throw to stop.</param>
    public static LinearModel Fit(TrainingPlan plan, SplitTable table, Action heartbeat) =>
        Fit(
            plan.Model,
            table,
            PenaltyTuning.Choose(plan, table, heartbeat),
            Zeros(plan.Model),
            isRough: false,
            heartbeat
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
        Action heartbeat
    )
    {
        var rows = new DesignRows(table, model, optimizer.CategoryPenalties);
        var lastGain = isRough && rows.HasVocabulary ? RoughGain : FinalGain;
        var haveAllConverged = true;
        foreach (var (i, head) in model.Heads.Index())
        {
            var solver = new SolvedHead(head, table.Targets[i], rows, optimizer.Penalty, heartbeat)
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

    /// <summary>Adds the predictions for some rows to accumulators, with the loss that the solver minimizes, less its penalty.</summary>
    /// <param name="table">Rows without sample weights or exposures.</param>
    /// <param name="stop">Checked between chunks of rows.</param>
    public void Evaluate(
        SplitTable table,
        int first,
        int rows,
        IReadOnlyList<ModelMetrics> into,
        CancellationToken stop
    )
    {
        var scoresPerRow = plan.Heads.Sum(head => Math.Max(1, head.Classes.Count));
        var chunkRows = Math.Max(DesignRows.ChunkRows, MaxChunkScores / scoresPerRow);
        for (var start = first; start < first + rows; start += chunkRows)
        {
            stop.ThrowIfCancellationRequested();
            foreach (
                var (i, scores) in Score(table, start, Math.Min(chunkRows, first + rows - start))
                    .Index()
            )
            {
                var head = plan.Heads[i];
                PredictionScorer.AddOutput(i, FittedTrees.Answer(head, scores), table, start, into);

                var (loss, weight) = RowLosses.Mean(head, table.Targets[i], start, scores);
                foreach (var metrics in into)
                    metrics.AddLoss(head.Weight * loss, weight, i);
            }
        }
    }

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
