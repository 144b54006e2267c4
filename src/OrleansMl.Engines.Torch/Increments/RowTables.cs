using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>Derives the tables and scores of an update's steps. Scores have one value per row, or one per class for more than two classes.</summary>
internal static class RowTables
{
    /// <summary>Votes are clear with this many rows.</summary>
    private const int MaxVotingRows = 4_000;

    /// <summary>Multiplies the rows' sample weights.</summary>
    public static SplitTable Weight(this SplitTable table, double[] factors) =>
        table with
        {
            Targets =
            [
                .. table.Targets.Select(target =>
                    target with
                    {
                        Weights = Multiply(target, factors),
                    }
                ),
            ],
        };

    /// <summary>Sets each output's scores, to which a fit adds its own.</summary>
    public static SplitTable Offset(this SplitTable table, IEnumerable<double[]> scores) =>
        table with
        {
            Targets =
            [
                .. table.Targets.Zip(scores, (target, offsets) =>
                    target with
                    {
                        Offsets = offsets,
                    }
                ),
            ],
        };

    /// <summary>Returns at most a number of rows, evenly spaced.</summary>
    public static int[] Thin(int[] rows, int count = MaxVotingRows) =>
        rows.Length <= count
            ? rows
            :
            [
                .. Enumerable
                    .Range(0, count)
                    .Select(i => rows[(int)((long)i * rows.Length / count)]),
            ];

    /// <summary>Returns the scores of some rows.</summary>
    public static double[] Take(double[] scores, int width, int[] rows)
    {
        var taken = new double[rows.Length * width];
        for (var i = 0; i < rows.Length; i++)
            scores.AsSpan(rows[i] * width, width).CopyTo(taken.AsSpan(i * width));
        return taken;
    }

    /// <summary>Returns the sum of some scores and a multiple of others.</summary>
    public static double[] Add(double[] scores, double factor, double[] others)
    {
        var sums = new double[scores.Length];
        for (var i = 0; i < sums.Length; i++)
            sums[i] = scores[i] + (factor * others[i]);
        return sums;
    }

    /// <summary>Returns an output's mean training loss with the given scores.</summary>
    public static double Loss(this SplitTable table, ModelPlan model, int head, double[] scores) =>
        PredictionScorer.Loss(
            model.Heads[head],
            FittedTrees.Answer(model.Heads[head], scores).WithExposures(table, head, 0),
            table.Targets[head],
            0
        );

    private static RowStore<float> Multiply(TargetColumn target, double[] factors)
    {
        var weights = new RowStore<float>(factors.Length, 1);
        for (var row = 0; row < factors.Length; row++)
            weights[row][0] = (float)(factors[row] * target.WeightOf(row));
        return weights;
    }
}
