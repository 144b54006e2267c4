using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>A trained tree model.</summary>
internal sealed class FittedTrees(
    ModelPlan plan,
    IReadOnlyList<HeadTrees> heads,
    IReadOnlyList<Booster> boosters,
    IReadOnlyList<int> iterations
) : IFittedModel
{
    /// <summary>The number of rows predicted at a time.</summary>
    private const int ChunkRows = 1_024;

    public double Length => iterations.Average();

    /// <summary>The number of boosting rounds of each output.</summary>
    public IReadOnlyList<int> Rounds => iterations;

    public TrainedModelParameters Trained =>
        new(plan, [])
        {
            Trees = plan
                .Heads.Select((head, i) => (head.Name, Trees: heads[i]))
                .ToDictionary(pair => pair.Name, pair => pair.Trees),
        };

    /// <summary>Each output's loss on the rows for early stopping, before this training's first round and after each.</summary>
    public IReadOnlyList<IReadOnlyList<double>> ValidationCurves { get; init; } = [];

    /// <summary>The training rows.</summary>
    public SplitTable? TrainingRows { get; init; }

    /// <summary>Each output's predictions for the training rows, if training produced them.</summary>
    public IReadOnlyList<HeadPrediction?> TrainingPredictions { get; init; } = [];

    public IReadOnlyList<HeadPrediction> Predict(SplitTable table, int first, int rows) =>
        [
            .. plan.Heads.Select(
                (head, i) =>
                {
                    if (
                        (table == TrainingRows || table == TrainingRows?.Prefix)
                        && (first, rows) == (0, table.Rows)
                        && TrainingPredictions[i] is { } stored
                    )
                        return Take(stored, rows);
                    return Answer(head, Score(i, table, first, rows))
                        .WithExposures(table, i, first);
                }
            ),
        ];

    /// <summary>Adds the raw scores of a range of iterations to a rows × classes array.</summary>
    /// <param name="fitted">The model whose target means replace those of the rows; null if the rows have them.</param>
    public static void Add(
        Booster booster,
        SplitTable table,
        int first,
        int rows,
        int iteration,
        int iterations,
        double[] scores,
        ModelPlan? fitted = null
    )
    {
        if (rows == 0)
            return;
        var encoded = fitted is null ? [] : TargetEncoding.EncodedInputs(fitted);
        var features = ((FeatureColumn.Dense)table.Features[0]).Values;
        var classes = scores.Length / rows;
        var chunk = new float[Math.Min(ChunkRows, rows) * features.Width];
        for (var start = 0; start < rows; start += ChunkRows)
        {
            var count = Math.Min(ChunkRows, rows - start);
            for (var i = 0; i < count; i++)
            {
                var row = chunk.AsSpan(i * features.Width);
                features[first + start + i].CopyTo(row);
                foreach (var (_, offset, category) in encoded)
                    category.WriteForTrees((int)row[offset], row[offset..]);
            }
            booster.Add(
                chunk.AsSpan(0, count * features.Width),
                features.Width,
                iteration,
                iterations,
                scores.AsSpan(start * classes, count * classes)
            );
        }
    }

    /// <summary>Converts raw scores to predictions as the exported graph does.</summary>
    public static HeadPrediction Answer(HeadPlan head, double[] scores)
    {
        switch (head.Type)
        {
            case FeatureType.Category when head.Classes.Count == 2:
                return OfTwo(head, [.. scores.Select(Logistic)]);
            case FeatureType.Category:
                var width = head.Classes.Count;
                var values = new float[scores.Length];
                var classes = new int[scores.Length / width];
                var probabilities = new double[width];
                for (var row = 0; row < classes.Length; row++)
                {
                    scores.AsSpan(row * width, width).CopyTo(probabilities);
                    Logits.Softmax(probabilities);
                    for (var c = 0; c < width; c++)
                        values[(row * width) + c] = (float)probabilities[c];
                    classes[row] = head.ClassOf(values.AsSpan(row * width, width));
                }
                return new HeadPrediction(values, classes);
            case FeatureType.Binary:
                return new HeadPrediction([.. scores.Select(Logistic)], []);
            default:
                return new HeadPrediction([.. scores.Select(head.NumberOf)], []);
        }
    }

    /// <summary>Returns a booster's predictions for its own training rows.</summary>
    public static HeadPrediction GetTrainingPredictions(HeadPlan head, Booster booster)
    {
        var predictions = booster.GetTrainingPredictions(
            head.Classes.Count > 2 ? head.Classes.Count : 1
        );
        return head.Type switch
        {
            FeatureType.Category when head.Classes.Count == 2 => OfTwo(head, predictions),
            FeatureType.Number => new HeadPrediction(
                [.. predictions.Select(answer => (answer * head.TargetScale) + head.TargetShift)],
                []
            ),
            _ => HeadPrediction.Of(head, predictions),
        };
    }

    public void Dispose()
    {
        foreach (var booster in boosters)
            booster.Dispose();
    }

    private double[] Score(int head, SplitTable table, int first, int rows)
    {
        // The trees of a fold have no text. A few rows stay with LightGBM, so that the exported model is checked against it.
        var trees = heads[head];
        if (rows > ChunkRows && trees.Rounds == iterations[head])
            return trees.Predict(table, first, rows, plan);

        var scores = new double[rows * trees.Begin.Length];
        for (var place = 0; place < scores.Length; place++)
            scores[place] = trees.Begin[place % trees.Begin.Length];
        if (iterations[head] > 0)
            Add(boosters[head], table, first, rows, 0, iterations[head], scores, plan);
        return scores;
    }

    private HeadPrediction Take(HeadPrediction stored, int rows)
    {
        if (rows == TrainingRows!.Rows)
            return stored;

        var width = stored.Values.Length / TrainingRows.Rows;
        return new HeadPrediction(
            stored.Values[..(rows * width)],
            stored.Classes.Length == 0 ? [] : stored.Classes[..rows]
        );
    }

    private static HeadPrediction OfTwo(HeadPlan head, float[] ofSecond) =>
        HeadPrediction.Of(
            head,
            [.. ofSecond.SelectMany(probability => new[] { 1 - probability, probability })]
        );

    private static float Logistic(double score) => (float)Logits.Sigmoid(score);
}
