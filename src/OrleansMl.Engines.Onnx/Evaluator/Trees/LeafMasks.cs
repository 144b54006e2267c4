using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using OrleansMl.Core.Explanations.Scores;

namespace OrleansMl.Engines.Onnx.Evaluator.Trees;

/// <summary>
/// Finds leaves without branches, like QuickScorer with precomputed masks. A tree's leaves are the bits of a <typeparamref name="T"/>,
/// from left to right, and a block of trees fills a cache line. Each bin has a mask per block, which clears the left side of every split
/// that the bin fails. In the AND of a row's masks, the lowest bit of each tree is its leaf.
/// </summary>
internal sealed unsafe class LeafMasks<T> : ILeafFinder
    where T : unmanaged, IBinaryInteger<T>
{
    private const int LineBytes = 64;

    private readonly int _blocks;
    private readonly double[] _leaves;

    // The number of each mask, by feature, bin and block, and where each feature begins.
    private readonly ushort[] _lines;
    private readonly int[] _starts;

    // Pinned, so that the masks stay aligned to cache lines.
    private readonly byte[] _masks;
    private readonly int _padding;

    /// <param name="trees">Trees for which <see cref="Suits"/> is true.</param>
    public LeafMasks(ScoreTree[] trees, FeatureBins[] features)
    {
        _blocks = CountBlocks(trees.Length);
        _leaves = new double[trees.Length * MaxLeaves];
        _lines = new ushort[_blocks * features.Sum(feature => feature.Count)];
        _starts = new int[features.Length];
        for (var i = 1; i < features.Length; i++)
            _starts[i] = _starts[i - 1] + (_blocks * features[i - 1].Count);

        var byBin = Array.ConvertAll(features, feature => new T[feature.Count * Lanes]);
        List<T> masks = [];
        for (var block = 0; block < _blocks; block++)
        {
            foreach (var ofFeature in byBin)
                Array.Fill(ofFeature, T.AllBitsSet);
            for (
                var tree = block * Lanes;
                tree < Math.Min(trees.Length, (block + 1) * Lanes);
                tree++
            )
                AddSubtree(trees[tree], tree, node: 0, firstLeaf: 0, features, byBin);
            for (var feature = 0; feature < features.Length; feature++)
                AddMasks(byBin[feature], _lines.AsSpan(_starts[feature] + block), masks);
        }

        _masks = GC.AllocateArray<byte>((masks.Count * sizeof(T)) + LineBytes, pinned: true);
        _padding = (int)(-(nint)Unsafe.AsPointer(ref _masks[0]) & (LineBytes - 1));
        MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(masks)).CopyTo(_masks.AsSpan(_padding));
    }

    public long Bytes =>
        _masks.Length
        + (sizeof(ushort) * _lines.LongLength)
        + (sizeof(double) * _leaves.LongLength);

    private static int Lanes => LineBytes / sizeof(T);

    private static int MaxLeaves => 8 * sizeof(T);

    /// <summary>Returns whether trees fit into masks, and whether these are faster than a traversal.</summary>
    public static bool Suits(ScoreTree[] trees, FeatureBins[] features)
    {
        // A block reads one mask per feature, and about this many masks take as long as traversing a tree.
        const int MasksPerTraversal = 16;

        // Apart from a feature's first and last bin, a new mask begins only at a threshold or on either side of a category.
        var masks =
            (2L * CountBlocks(trees.Length) * features.Length)
            + trees.Sum(tree => tree.Splits.Sum(split => 2L * split.Categories?.Length ?? 1));
        var bins = CountBlocks(trees.Length) * features.Sum(feature => (long)feature.Count);
        return features.Length <= MasksPerTraversal * Lanes
            && Math.Min(masks, bins) <= ushort.MaxValue
            && Array.TrueForAll(trees, tree =>
                tree.Splits.Length < MaxLeaves && CountPaths(tree) <= MaxLeaves
            );
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    [SkipLocalsInit]
    public void Find(Span<int> bins, Span<double> leaves)
    {
        for (var feature = 0; feature < bins.Length; feature++)
            bins[feature] = _starts[feature] + (bins[feature] * _blocks);

        var reachable = stackalloc T[_blocks * Lanes];
        ref var masks = ref _masks[_padding];
        for (var block = 0; block < _blocks; block++)
        {
            ref var lines = ref _lines[block];
            var lower = Vector256<byte>.AllBitsSet;
            var upper = Vector256<byte>.AllBitsSet;
            foreach (var bin in bins)
            {
                ref var mask = ref Unsafe.Add(
                    ref masks,
                    (nuint)Unsafe.Add(ref lines, (uint)bin) * LineBytes
                );
                lower &= Vector256.LoadUnsafe(ref mask);
                upper &= Vector256.LoadUnsafe(ref mask, LineBytes / 2);
            }

            var line = (byte*)(reachable + (block * Lanes));
            lower.Store(line);
            upper.Store(line + (LineBytes / 2));
        }

        ref var values = ref _leaves[0];
        foreach (ref var leaf in leaves)
        {
            leaf = Unsafe.Add(
                ref values,
                nuint.CreateTruncating(T.TrailingZeroCount(*reachable++))
            );
            values = ref Unsafe.Add(ref values, MaxLeaves);
        }
    }

    private static int CountBlocks(int trees) => (trees + Lanes - 1) / Lanes;

    /// <summary>Counts a leaf once for each path to it, since splits may share a child.</summary>
    private static double CountPaths(ScoreTree tree)
    {
        var paths = new double[tree.Splits.Length];
        for (var node = paths.Length - 1; node >= 0; node--)
            paths[node] = Below(tree.Left[node]) + Below(tree.Right[node]);
        return paths[0];

        double Below(int child) => child < 0 ? 1 : paths[child];
    }

    /// <summary>Returns the number of the leaf that follows the subtree.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int AddSubtree(
        ScoreTree tree,
        int index,
        int node,
        int firstLeaf,
        FeatureBins[] features,
        T[][] byBin
    )
    {
        if (node < 0)
        {
            _leaves[(index * MaxLeaves) + firstLeaf] = tree.Leaves[~node];
            return firstLeaf + 1;
        }

        var firstRight = AddSubtree(tree, index, tree.Left[node], firstLeaf, features, byBin);
        var withoutLeft = ~((T.One << firstRight) - (T.One << firstLeaf));
        var passes = features[tree.Features[node]].Test(tree.Splits[node]);
        var masks = byBin[tree.Features[node]].AsSpan(index % Lanes);
        for (var bin = 0; bin < passes.Length; bin++)
        {
            if (!passes[bin])
                masks[bin * Lanes] &= withoutLeft;
        }
        return AddSubtree(tree, index, tree.Right[node], firstRight, features, byBin);
    }

    /// <summary>Stores a feature's masks. Most equal the previous one, or, between categories, the first.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddMasks(ReadOnlySpan<T> byBin, Span<ushort> lines, List<T> masks)
    {
        for (var bin = 0; bin < byBin.Length / Lanes; bin++)
        {
            var mask = byBin.Slice(bin * Lanes, Lanes);
            if (bin > 0 && mask.SequenceEqual(byBin.Slice((bin - 1) * Lanes, Lanes)))
            {
                lines[bin * _blocks] = lines[(bin - 1) * _blocks];
            }
            else if (bin > 0 && mask.SequenceEqual(byBin[..Lanes]))
            {
                lines[bin * _blocks] = lines[0];
            }
            else
            {
                lines[bin * _blocks] = checked((ushort)(masks.Count / Lanes));
                masks.AddRange(mask);
            }
        }
    }
}
