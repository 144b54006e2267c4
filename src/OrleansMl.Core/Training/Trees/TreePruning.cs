using System.Globalization;

namespace OrleansMl.Core.Training.Trees;

/// <summary>Removes the splits on one feature from a tree in LightGBM's text format, as if every row took their left branch.</summary>
internal static class TreePruning
{
    private static readonly string[] SplitKeys =
    [
        "split_feature",
        "split_gain",
        "threshold",
        "decision_type",
        "internal_value",
        "internal_weight",
        "internal_count",
    ];

    private static readonly string[] LeafKeys = ["leaf_value", "leaf_weight", "leaf_count"];

    /// <param name="text">The tree's lines.</param>
    /// <param name="tree">The same tree, parsed.</param>
    /// <param name="feature">The feature to remove.</param>
    public static string Prune(string text, DecisionTree tree, int feature)
    {
        if (!tree.Features.Contains(feature))
            return text;

        List<int> splits = [];
        List<int> leaves = [];
        List<int> left = [];
        List<int> right = [];
        Visit(0);
        return string.Join('\n', text.Split('\n').Select(line => Rewrite(line.Split('=', 2))));

        // A split keeps a lower index than its children, as in the trees that LightGBM grows.
        int Visit(int node)
        {
            while (node >= 0 && tree.Features[node] == feature)
                node = tree.Left[node];
            if (node < 0)
            {
                leaves.Add(~node);
                return ~(leaves.Count - 1);
            }

            var index = splits.Count;
            splits.Add(node);
            left.Add(0);
            right.Add(0);
            left[index] = Visit(tree.Left[node]);
            right[index] = Visit(tree.Right[node]);
            return index;
        }

        string Rewrite(string[] line)
        {
            var values = line[1].Split(' ');
            var kept = line[0] switch
            {
                "num_leaves" => Format([leaves.Count]),
                "left_child" => Format(left),
                "right_child" => Format(right),
                var key when SplitKeys.Contains(key) => splits.Select(split => values[split]),
                var key when LeafKeys.Contains(key) => leaves.Select(leaf => values[leaf]),
                _ => values,
            };
            return $"{line[0]}={string.Join(' ', kept)}";
        }
    }

    private static IEnumerable<string> Format(List<int> numbers) =>
        numbers.Select(number => number.ToString(CultureInfo.InvariantCulture));
}
