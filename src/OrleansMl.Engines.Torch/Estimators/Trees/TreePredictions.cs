using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>Computes the raw scores of trees, several times faster than LightGBM does.</summary>
internal static class TreePredictions
{
    /// <summary>Returns the raw scores of all rows: rows × classes.</summary>
    public static double[] Predict(this HeadTrees head, SplitTable table) =>
        head.Predict(table, 0, table.Rows);

    /// <summary>Returns the raw scores of a range of rows: rows × classes.</summary>
    /// <param name="fitted">The model whose target means replace those of the rows; null if the rows have them.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static double[] Predict(
        this HeadTrees head,
        SplitTable table,
        int start,
        int rows,
        ModelPlan? fitted = null
    )
    {
        var classes = head.Begin.Length;
        var finder = new LeafFinder(((FeatureColumn.Dense)table.Features[0]).Values);
        var encoded = fitted is null ? [] : TargetEncoding.EncodedInputs(fitted);
        var scores = new double[rows * classes];
        for (var first = 0; first < rows; first += LeafFinder.ChunkRows)
        {
            var count = Math.Min(LeafFinder.ChunkRows, rows - first);
            var chunk = scores.AsSpan(first * classes, count * classes);
            if (head.Trees.Count > 0)
                finder.Load(start + first, count);
            foreach (var (_, offset, category) in encoded)
                finder.WriteMeans(offset, category, count);
            for (var row = 0; row < count; row++)
                head.Begin.CopyTo(chunk[(row * classes)..]);

            // Sum in training order for bit-identical results.
            for (var i = 0; i < head.Trees.Count; i++)
            {
                var values = head.Trees[i].Leaves;
                var leaves = finder.Find(head.Trees[i]);
                var score = i % classes;
                for (var row = 0; row < count; row++)
                    chunk[(row * classes) + score] += values[~leaves[row]];
            }
        }
        return scores;
    }

    /// <summary>Returns the raw scores as classes × rows.</summary>
    public static double[] PredictByClass(this HeadTrees head, SplitTable table)
    {
        var scores = head.Predict(table);
        var classes = head.Begin.Length;
        if (classes == 1)
            return scores;
        var turned = new double[scores.Length];
        for (var i = 0; i < scores.Length; i++)
            turned[(i % classes * table.Rows) + (i / classes)] = scores[i];
        return turned;
    }
}
