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
    private ILookup<int, (int Score, double Weight)> _leaves = null!;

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

    private void ReadCurrent(NodeAttributes node)
    {
        var (modes, thresholds) = (node.Integers("nodes_modes"), node.Numbers("nodes_splits"));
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
        _leaves = node.Integers("leaf_targetids")
            .Zip(node.Numbers("leaf_weights"))
            .Index()
            .ToLookup(leaf => leaf.Index, leaf => leaf.Item);

        int[] Children(string side) =>
            [
                .. node.Integers($"nodes_{side}nodeids")
                    .Zip(
                        node.Integers($"nodes_{side}leafs"),
                        (child, isLeaf) => isLeaf == 0 ? child : ~child
                    ),
            ];
    }

    private void ReadLegacy(NodeAttributes node, string prefix)
    {
        var (trees, ids) = (node.Integers("nodes_treeids"), node.Integers("nodes_nodeids"));
        var (modes, thresholds) = (node.Strings("nodes_modes"), node.Numbers("nodes_values"));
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
        _leaves = Positions(node.Integers($"{prefix}_treeids"), $"{prefix}_nodeids")
            .Zip(node.Integers($"{prefix}_ids"), node.Numbers($"{prefix}_weights"))
            .ToLookup(leaf => ~leaf.First, leaf => (leaf.Second, leaf.Third));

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
        var renumbered = decisions
            .Select((node, i) => (node, i))
            .Concat(leaves.Select((node, i) => (node, ~i)))
            .ToDictionary();

        Dictionary<int, double[]> values = [];
        foreach (var (position, leaf) in leaves.Index())
        {
            foreach (var (score, weight) in _leaves[~leaf])
            {
                if (!values.TryGetValue(score, out var ofScore))
                    values[score] = ofScore = new double[leaves.Length];
                ofScore[position] += weight;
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
        return values.Select(pair => tree with { Score = pair.Key, Leaves = pair.Value });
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
