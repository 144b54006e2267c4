using OrleansMl.Core.Explanations.Scores;

namespace OrleansMl.Engines.Onnx.Scores;

/// <summary>Reads ONNX's tree operators: TreeEnsemble, and the older TreeEnsembleClassifier and TreeEnsembleRegressor.</summary>
internal sealed class TreeEnsembleReader
{
    /// <summary>The older operators' names for the tests, in the order of <see cref="SplitTest"/>.</summary>
    private static readonly string[] Modes =
    [
        "BRANCH_LEQ",
        "BRANCH_LT",
        "BRANCH_GTE",
        "BRANCH_GT",
        "BRANCH_EQ",
        "BRANCH_NEQ",
    ];

    // All trees' nodes share these arrays. A child or a root below 0 is the leaf ~child.
    private readonly int[] _features;
    private readonly int[] _missing;
    private readonly Split[] _splits;
    private int[] _roots = [];
    private int[] _left = [];
    private int[] _right = [];
    private Func<int, IEnumerable<(int Score, double Weight)>> _weightsOf = null!;

    private TreeEnsembleReader(NodeAttributes node)
    {
        _features = node.Integers("nodes_featureids");
        _missing = node.Integers("nodes_missing_value_tracks_true");
        _splits = new Split[_features.Length];
    }

    /// <summary>Reads an operator that the runtime has loaded, so its arrays are consistent.</summary>
    /// <exception cref="InvalidDataException">A tree has a cycle.</exception>
    public static ScoreLayer Read(string type, NodeAttributes node)
    {
        var reader = new TreeEnsembleReader(node);
        if (type == "TreeEnsemble")
            reader.ReadCurrent(node);
        else
            reader.ReadLegacy(node, type == "TreeEnsembleClassifier" ? "class" : "target");

        List<ScoreTree> trees = [.. reader._roots.SelectMany(reader.Build)];
        var scores = Math.Max(
            (int)node.Number("n_targets", 1),
            trees.Select(tree => tree.Score + 1).DefaultIfEmpty().Max()
        );
        var isAverage =
            node.Strings("aggregate_function") is ["AVERAGE"]
            || node.Numbers("aggregate_function") is [0];
        return new TreeScores(trees, new double[scores]).Then(
            [isAverage ? 1.0 / reader._roots.Length : 1],
            node.Numbers("base_values") is [_, ..] bases ? bases : [0]
        );
    }

    /// <summary>Reads the trees of a TreeEnsemble one at a time, so that the caller can limit their size.</summary>
    /// <exception cref="InvalidDataException">A tree has a cycle.</exception>
    public static IEnumerable<ScoreTree> ReadTrees(NodeAttributes node)
    {
        var reader = new TreeEnsembleReader(node);
        reader.ReadCurrent(node);
        return reader._roots.SelectMany(reader.Build);
    }

    private void ReadCurrent(NodeAttributes node)
    {
        var modes = node.Integers("nodes_modes");
        var thresholds = node.Numbers("nodes_splits");
        // The categories of all decisions follow each other, and NaN ends each set.
        var sets = node.Numbers("membership_values").AsSpan();
        for (var i = 0; i < _splits.Length; i++)
        {
            _splits[i] = new Split((SplitTest)modes[i], thresholds[i], MissingPasses(i));
            if (_splits[i].Test is not SplitTest.Member)
                continue;

            var length = sets.IndexOf(double.NaN) is >= 0 and var end ? end : sets.Length;
            _splits[i] = _splits[i] with { Categories = sets[..length].ToArray() };
            sets = sets[Math.Min(length + 1, sets.Length)..];
        }

        _roots = node.Integers("tree_roots");
        _left = Children("true");
        _right = Children("false");
        var scores = node.Integers("leaf_targetids");
        var weights = node.Numbers("leaf_weights");
        _weightsOf = leaf => [(scores[leaf], weights[leaf])];

        int[] Children(string side) =>
            [
                .. node.Integers($"nodes_{side}nodeids")
                    .Zip(node.Integers($"nodes_{side}leafs"), (child, isLeaf) =>
                        isLeaf == 0 ? child : ~child
                    ),
            ];
    }

    private void ReadLegacy(NodeAttributes node, string prefix)
    {
        var trees = node.Integers("nodes_treeids");
        var ids = node.Integers("nodes_nodeids");
        var modes = node.Strings("nodes_modes");
        var thresholds = node.Numbers("nodes_values");
        Dictionary<(int Tree, int Id), int> positions = [];
        for (var i = 0; i < _splits.Length; i++)
        {
            var test = Array.IndexOf(Modes, modes[i]);
            positions[(trees[i], ids[i])] = test < 0 ? ~i : i;
            _splits[i] = new Split((SplitTest)test, thresholds[i], MissingPasses(i));
        }

        _roots = [.. trees.Zip(ids).DistinctBy(key => key.First).Select(key => positions[key])];
        _left = Positions(trees, "nodes_truenodeids");
        _right = Positions(trees, "nodes_falsenodeids");
        var weights = Positions(node.Integers($"{prefix}_treeids"), $"{prefix}_nodeids")
            .Zip(node.Integers($"{prefix}_ids"), node.Numbers($"{prefix}_weights"))
            .ToLookup(leaf => ~leaf.First, leaf => (leaf.Second, leaf.Third));
        _weightsOf = leaf => weights[leaf];

        int[] Positions(int[] inTrees, string name) =>
            [.. inTrees.Zip(node.Integers(name)).Select(key => positions.GetValueOrDefault(key))];
    }

    private bool MissingPasses(int node) => node < _missing.Length && _missing[node] != 0;

    /// <summary>Returns a tree once for each score that its leaves add to.</summary>
    private IEnumerable<ScoreTree> Build(int root)
    {
        var nodes = Sort(root);
        int[] decisions = [.. nodes.Where(node => node >= 0)];
        int[] leaves = [.. nodes.Where(node => node < 0)];
        Dictionary<int, int> renumbered = new(nodes.Count);
        for (var i = 0; i < decisions.Length; i++)
            renumbered[decisions[i]] = i;

        Dictionary<int, List<(int Leaf, double Weight)>> byScore = [];
        for (var i = 0; i < leaves.Length; i++)
        {
            renumbered[leaves[i]] = ~i;
            foreach (var (score, weight) in _weightsOf(~leaves[i]))
            {
                if (!byScore.TryGetValue(score, out var weights))
                {
                    weights = [];
                    byScore[score] = weights;
                }
                weights.Add((i, weight));
            }
        }

        var tree = new ScoreTree(
            0,
            Array.ConvertAll(decisions, node => _features[node]),
            Array.ConvertAll(decisions, node => _splits[node]),
            Array.ConvertAll(decisions, node => renumbered[_left[node]]),
            Array.ConvertAll(decisions, node => renumbered[_right[node]]),
            []
        );
        foreach (var (score, weights) in byScore)
        {
            var values = new double[leaves.Length];
            foreach (var (leaf, weight) in weights)
                values[leaf] += weight;
            yield return tree with
            {
                Score = score,
                Leaves = values,
            };
        }
    }

    /// <summary>Returns a tree's nodes, parents first. Nodes may share a child, as the tests for a set of categories do.</summary>
    private List<int> Sort(int root)
    {
        Dictionary<int, int> parents = new() { [root] = 0 };
        Stack<int> pending = new([root]);
        while (pending.TryPop(out var node))
        {
            foreach (var child in ChildrenOf(node))
            {
                if (parents.TryAdd(child, 0))
                    pending.Push(child);
                parents[child]++;
            }
        }

        List<int> sorted = parents[root] == 0 ? [root] : [];
        for (var i = 0; i < sorted.Count; i++)
        {
            foreach (var child in ChildrenOf(sorted[i]))
            {
                if (--parents[child] == 0)
                    sorted.Add(child);
            }
        }
        return sorted.Count == parents.Count
            ? sorted
            : throw new InvalidDataException("a decision tree has a cycle");
    }

    private int[] ChildrenOf(int node) => node < 0 ? [] : [_left[node], _right[node]];
}
