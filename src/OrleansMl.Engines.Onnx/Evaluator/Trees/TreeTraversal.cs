using System.Runtime.CompilerServices;
using OrleansMl.Core.Explanations.Scores;

namespace OrleansMl.Engines.Onnx.Evaluator.Trees;

/// <summary>
/// Finds leaves in trees of any size, without vectors. It descends all trees one level at a time, so that their memory reads overlap and no
/// branch depends on a split.
/// </summary>
internal sealed class TreeTraversal : ILeafFinder
{
    private const int WordBits = 32;

    private readonly Node[] _nodes;
    private readonly int[] _roots;
    private readonly double[] _leaves;

    // For each distinct split, one bit per bin: whether it passes.
    private readonly int[] _tests;

    public TreeTraversal(ScoreTree[] trees, FeatureBins[] features)
    {
        List<Node> nodes = [];
        List<double> leaves = [];
        List<int> tests = [];
        Dictionary<(int Feature, Split Split), int> known = [];
        _roots = new int[trees.Length];
        foreach (var (index, tree) in trees.Index())
        {
            _roots[index] = nodes.Count;
            for (var node = 0; node < tree.Splits.Length; node++)
            {
                var key = (Feature: tree.Features[node], Split: tree.Splits[node]);
                if (!known.TryGetValue(key, out var test))
                {
                    test = tests.Count;
                    known[key] = test;
                    tests.AddRange(Pack(features[key.Feature].Test(key.Split)));
                }
                nodes.Add(
                    new Node(key.Feature, test, Locate(tree.Left[node]), Locate(tree.Right[node]))
                );
            }
            leaves.AddRange(tree.Leaves);

            int Locate(int child) => child < 0 ? ~(leaves.Count + ~child) : _roots[index] + child;
        }

        _nodes = [.. nodes];
        _leaves = [.. leaves];
        _tests = [.. tests];
    }

    public long Bytes =>
        (Unsafe.SizeOf<Node>() * _nodes.LongLength)
        + (sizeof(double) * _leaves.LongLength)
        + (sizeof(int) * _tests.LongLength);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [SkipLocalsInit]
    public void Find(Span<int> bins, Span<double> leaves)
    {
        Span<int> positions = stackalloc int[leaves.Length];
        Span<int> pending = stackalloc int[leaves.Length];
        _roots.CopyTo(positions);
        for (var tree = 0; tree < pending.Length; tree++)
            pending[tree] = tree;

        while (!pending.IsEmpty)
        {
            var kept = 0;
            foreach (var tree in pending)
            {
                ref readonly var node = ref _nodes[positions[tree]];
                var bin = bins[node.Feature];
                var passes = (_tests[node.Test + (int)((uint)bin / WordBits)] >> bin) & 1;
                var child = node.Right ^ ((node.Left ^ node.Right) & -passes);
                positions[tree] = child;
                pending[kept] = tree;
                kept += child >= 0 ? 1 : 0;
            }
            pending = pending[..kept];
        }

        for (var tree = 0; tree < leaves.Length; tree++)
            leaves[tree] = _leaves[~positions[tree]];
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int[] Pack(bool[] bits)
    {
        var words = new int[(bits.Length / WordBits) + 1];
        for (var i = 0; i < bits.Length; i++)
            words[i / WordBits] |= (bits[i] ? 1 : 0) << i;
        return words;
    }

    /// <summary>A split. A child below 0 is the leaf ~child.</summary>
    private readonly record struct Node(int Feature, int Test, int Left, int Right);
}
