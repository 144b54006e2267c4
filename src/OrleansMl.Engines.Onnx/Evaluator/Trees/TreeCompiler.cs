using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Engines.Onnx.Scores;

namespace OrleansMl.Engines.Onnx.Evaluator.Trees;

/// <summary>Turns the tree ensembles of one graph into layers, in bounded time and memory.</summary>
internal sealed class TreeCompiler(bool usesVectors)
{
    // With these limits, a layer's tables fit into the second-level cache, and its buffers on the stack.
    private const int MaxLayerTrees = 256;
    private const int MaxLayerSplits = 1 << 14;

    private const int MaxSplits = 1 << 20;

    /// <summary>Preparing a split takes a step, and at most a bit, for each bin of its feature.</summary>
    private const int MaxSteps = 1 << 29;

    /// <summary>Trees beyond this budget are traversed, which takes about a third of the memory.</summary>
    private const int MaxMaskBytes = 32 << 20;

    private long _splits;
    private long _steps;
    private long _bytes;

    /// <summary>Adds a TreeEnsemble, and returns its scores.</summary>
    /// <exception cref="NotSupportedException">The trees are too large, or have splits that LightGBM does not make.</exception>
    public Column[] Add(
        ColumnList columns,
        ProbeRows probes,
        Column[] features,
        NodeAttributes node
    )
    {
        Column[] scores =
        [
            .. Enumerable
                .Range(0, (int)node.Number("n_targets", 1))
                .Select(_ => columns.Constant(0)),
        ];
        var trees = TreeEnsembleReader.ReadTrees(node).Select(Check).OrderBy(tree => tree.Score);
        foreach (var group in Group(trees))
        {
            Dictionary<int, List<Split>> splits = [];
            foreach (var tree in group)
                CollectSplits(tree, splits);
            foreach (var (feature, ofFeature) in splits)
            {
                foreach (var split in ofFeature.Take(ProbeRows.Rows))
                    probes.Add(features[feature], split.Threshold);
            }

            var byScore = group.GroupBy(tree => tree.Score).ToArray();
            var layer = CreateLayer(
                group,
                splits,
                Array.ConvertAll(byScore, score => score.Count())
            );
            Column[] inputs =
            [
                .. splits.Keys.Select(feature => features[feature]),
                scores[group[0].Score],
            ];
            foreach (var (score, sum) in byScore.Zip(columns.Scores(layer, inputs, byScore.Length)))
                scores[score.Key] = sum;
        }
        return scores;
    }

    private ScoreTree Check(ScoreTree tree)
    {
        _splits += tree.Splits.Length;
        if (_splits > MaxSplits || tree.Splits.Length > MaxLayerSplits)
            throw new NotSupportedException(
                $"more than {MaxSplits:N0} splits, or {MaxLayerSplits:N0} in one tree"
            );
        return Array.TrueForAll(tree.Splits, split =>
            split is { Test: SplitTest.LessOrEqual or SplitTest.Member, Threshold: not double.NaN }
        )
            ? tree
            : throw new NotSupportedException(
                "splits other than upper bounds and sets of categories"
            );
    }

    private static IEnumerable<ScoreTree[]> Group(IEnumerable<ScoreTree> trees)
    {
        List<ScoreTree> group = [];
        var splits = 0;
        foreach (var tree in trees)
        {
            if (group.Count == MaxLayerTrees || splits + tree.Splits.Length > MaxLayerSplits)
            {
                yield return [.. group];
                group.Clear();
                splits = 0;
            }
            group.Add(tree);
            splits += tree.Splits.Length;
        }
        if (group.Count > 0)
            yield return [.. group];
    }

    private static void CollectSplits(ScoreTree tree, Dictionary<int, List<Split>> byFeature)
    {
        for (var node = 0; node < tree.Splits.Length; node++)
        {
            if (!byFeature.TryGetValue(tree.Features[node], out var splits))
            {
                splits = [];
                byFeature[tree.Features[node]] = splits;
            }
            splits.Add(tree.Splits[node]);
        }
    }

    private TreeLayer CreateLayer(
        ScoreTree[] group,
        Dictionary<int, List<Split>> splits,
        int[] treesPerScore
    )
    {
        Dictionary<int, int> positions = [];
        var bins = new FeatureBins[splits.Count];
        foreach (var (feature, ofFeature) in splits)
        {
            var position = positions.Count;
            positions[feature] = position;
            bins[position] = new FeatureBins(ofFeature);
            _steps += (long)ofFeature.Count * bins[position].Count;
        }
        if (_steps > MaxSteps)
            throw new NotSupportedException(
                "trees with this many distinct thresholds and categories"
            );

        var trees = Array.ConvertAll(group, tree =>
            tree with
            {
                Features = Array.ConvertAll(tree.Features, feature => positions[feature]),
            }
        );
        var layer = new TreeLayer(bins, CreateFinder(trees, bins), treesPerScore, usesVectors);
        _bytes += layer.Bytes;
        return layer;
    }

    private ILeafFinder CreateFinder(ScoreTree[] trees, FeatureBins[] bins)
    {
        var mayUseMasks = usesVectors && _bytes < MaxMaskBytes;
        if (mayUseMasks && LeafMasks<uint>.Suits(trees, bins))
            return new LeafMasks<uint>(trees, bins);
        if (mayUseMasks && LeafMasks<ulong>.Suits(trees, bins))
            return new LeafMasks<ulong>(trees, bins);
        return new TreeTraversal(trees, bins);
    }
}
