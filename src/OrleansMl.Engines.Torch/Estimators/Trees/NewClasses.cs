using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>Prepares a warm start of trees for classes that the start version did not know.</summary>
internal static class NewClasses
{
    /// <summary>Scores further than this from the earlier classes' give a probability of 0 or 1.</summary>
    private const double ScoreRange = 35;

    private const int Bisections = 24;

    /// <summary>Returns whether trees have a class that they never predict yet.</summary>
    public static bool AreIn(HeadTrees trees) => trees.Begin.Contains(HeadTrees.AbsentClassScore);

    /// <summary>Gives each new class the initial score at which its mean probability equals its frequency in the training rows.</summary>
    public static HeadTrees Initialize(HeadTrees trees, SplitTable rows, TreeTarget target)
    {
        if (!AreIn(trees))
            return trees;
        double[] known =
        [
            .. trees
                .Predict(rows)
                .Chunk(trees.Begin.Length)
                .Select(scores => Logits.LogSumExp(scores)),
        ];
        return new HeadTrees(
            [
                .. trees.Begin.Select(
                    (score, index) =>
                        double.IsFinite(score)
                            ? score
                            : ScoreFor(Math.Exp(target.Begin[index]), known)
                ),
            ],
            trees.Text
        );
    }

    private static double ScoreFor(double frequency, double[] known)
    {
        var low = known.Min() - ScoreRange;
        var high = known.Max() + ScoreRange;
        for (var i = 0; i < Bisections; i++)
        {
            var middle = (low + high) / 2;
            var probability = known.Average(others => Logits.Sigmoid(middle - others));
            (low, high) = probability < frequency ? (middle, high) : (low, middle);
        }
        return low;
    }
}
