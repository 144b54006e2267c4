using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Trees;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>
/// Keeps a classifier's mean probabilities while its logits are scaled. The probability of a rare class is convex in its logit, so scores
/// that vary less around the same center predict it less often.
/// </summary>
internal static class ClassLevels
{
    private const int Steps = 4;
    private const double MinLevel = 1e-9;

    /// <summary>Returns each class's mean probability. A binary model has one score a row, and its other class comes last.</summary>
    public static double[] Of(double[] scores, int width, double[]? shifts = null)
    {
        var levels = new double[Math.Max(2, width)];
        var row = new double[levels.Length];
        for (var start = 0; start < scores.Length; start += width)
        {
            row[^1] = 0;
            for (var i = 0; i < width; i++)
                row[i] = scores[start + i] + (shifts?[i] ?? 0);
            Logits.Softmax(row);
            for (var i = 0; i < row.Length; i++)
                levels[i] += row[i] * width / scores.Length;
        }

        return levels;
    }

    /// <summary>Shifts trees so that some rows have the given mean probabilities (iterative scaling).</summary>
    /// <param name="scores">The trees' scores of those rows.</param>
    public static HeadTrees Restore(HeadTrees trees, double[] scores, double[] levels)
    {
        var shifts = new double[trees.Begin.Length];
        for (var step = 0; step < Steps; step++)
        {
            double[] gaps =
            [
                .. levels.Zip(Of(scores, shifts.Length, shifts), (wanted, found) =>
                    Math.Log((wanted + MinLevel) / (found + MinLevel))
                ),
            ];
            for (var i = 0; i < shifts.Length; i++)
                shifts[i] += shifts.Length == 1 ? gaps[0] - gaps[1] : gaps[i];
        }

        return trees.Scale(1, shifts);
    }
}
