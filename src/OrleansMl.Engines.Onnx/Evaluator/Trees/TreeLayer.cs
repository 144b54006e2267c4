using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Onnx.Evaluator.Trees;

/// <summary>
/// Sums a group of trees in their order, as ONNX Runtime does. The input after the features is the sum of the first score's earlier trees.
/// </summary>
internal sealed class TreeLayer(
    FeatureBins[] features,
    ILeafFinder finder,
    int[] treesPerScore,
    bool usesVectors
) : Layer
{
    private readonly int _trees = treesPerScore.Sum();

    public override long Bytes => finder.Bytes + features.Sum(feature => feature.Bytes);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [SkipLocalsInit]
    public override bool Run(ReadOnlySpan<double> row, int[] inputs, Span<double> scores)
    {
        Span<int> bins = stackalloc int[features.Length];
        for (var i = 0; i < bins.Length; i++)
        {
            var value = row[inputs[i]];
            bins[i] = usesVectors ? features[i].FindWithVectors(value) : features[i].Find(value);
        }

        Span<double> leaves = stackalloc double[_trees];
        finder.Find(bins, leaves);

        for (var score = 0; score < treesPerScore.Length; score++)
        {
            var sum = score == 0 ? row[inputs[^1]] : 0;
            foreach (var leaf in leaves[..treesPerScore[score]])
                sum += leaf;
            scores[score] = sum;
            leaves = leaves[treesPerScore[score]..];
        }
        return true;
    }
}
