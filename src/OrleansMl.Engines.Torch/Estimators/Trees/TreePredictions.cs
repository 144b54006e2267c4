using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>What trees that were learnt before say of rows; a training that goes on begins with it.</summary>
internal static class TreePredictions
{
    /// <summary>The sums for a table's rows: rows × classes.</summary>
    public static double[] Answer(this HeadTrees head, SplitTable table) =>
        head.Answer(table, 0, table.Rows);

    /// <summary>The sums for some rows of a table: rows × classes.</summary>
    public static double[] Answer(this HeadTrees head, SplitTable table, int start, int rows)
    {
        var classes = head.Begin.Length;
        var features = ((FeatureColumn.Dense)table.Features[0]).Values;
        var scores = new double[rows * classes];
        for (var row = 0; row < rows; row++)
        {
            var here = scores.AsSpan(row * classes, classes);
            head.Begin.CopyTo(here);
            // In the order in which they were learnt: so the same bits come of it.
            for (var i = 0; i < head.Trees.Count; i++)
                here[i % classes] += head.Trees[i].Answer(features[start + row]);
        }
        return scores;
    }

    /// <summary>The same as classes × rows.</summary>
    public static double[] AnswerByClass(this HeadTrees head, SplitTable table)
    {
        var scores = head.Answer(table);
        var classes = head.Begin.Length;
        if (classes == 1)
            return scores;
        var turned = new double[scores.Length];
        for (var i = 0; i < scores.Length; i++)
            turned[(i % classes * table.Rows) + (i / classes)] = scores[i];
        return turned;
    }
}
