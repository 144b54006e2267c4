using System.Globalization;

namespace OrleansMl.Core.Training.Trees;

/// <summary>Edits a model in LightGBM's text format, so that a warm start can merge it into a new booster.</summary>
internal static class TreeText
{
    private const string TreeStart = "\nTree=";
    private const string TreesEnd = "end of trees";
    private const string KindsKey = "decision_type=";
    private const string EmptyTree = "num_leaves=1\nnum_cat=0\nleaf_value=0\nshrinkage=1";

    private static readonly string[] ValueKeys = ["leaf_value=", "internal_value="];

    /// <summary>Renumbers the features that the trees split on.</summary>
    /// <param name="text">The model.</param>
    /// <param name="places">For each feature, its new index.</param>
    public static string MoveFeatures(string text, IReadOnlyList<int> places)
    {
        var (header, trees) = Parse(text);
        return Format(
            header,
            trees.Select(tree => string.Join('\n', tree.Split('\n').Select(Move)))
        );

        string Move(string line)
        {
            if (!line.StartsWith(DecisionTree.FeaturesKey, StringComparison.Ordinal))
                return line;
            var features = line[DecisionTree.FeaturesKey.Length..]
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(feature => places[int.Parse(feature, CultureInfo.InvariantCulture)]);
            return DecisionTree.FeaturesKey + string.Join(' ', features);
        }
    }

    /// <summary>Rearranges the trees of each iteration for another list of classes.</summary>
    /// <param name="text">The model.</param>
    /// <param name="treesPerIteration">How many trees each of its iterations has.</param>
    /// <param name="sources">For each class, the index of its tree within an iteration; negative for an empty tree.</param>
    public static string MoveClasses(string text, int treesPerIteration, IReadOnlyList<int> sources)
    {
        var (header, trees) = Parse(text);
        Set(header, "num_class", sources.Count);
        Set(header, "num_tree_per_iteration", sources.Count);
        Set(header, "objective", $"multiclass num_class:{sources.Count}");
        return Format(
            header,
            trees
                .Chunk(treesPerIteration)
                .SelectMany(iteration => sources.Select(i => i < 0 ? EmptyTree : iteration[i]))
        );
    }

    /// <summary>Sends a missing number down the same branches as its feature's fill value.</summary>
    /// <param name="text">The model.</param>
    /// <param name="fills">The fill values, by numeric feature.</param>
    /// <param name="firstTree">The index of the first tree to change.</param>
    public static string FillMissing(
        string text,
        IReadOnlyDictionary<int, double> fills,
        int firstTree
    )
    {
        var (header, trees) = Parse(text);
        var parsed = DecisionTree.ReadAll(text);
        for (var i = firstTree; i < trees.Count; i++)
        {
            var kinds = KindsKey + string.Join(' ', parsed[i].KindsWithFills(fills));
            var lines = trees[i]
                .Split('\n')
                .Select(line => line.StartsWith(KindsKey, StringComparison.Ordinal) ? kinds : line);
            trees[i] = string.Join('\n', lines);
        }

        return Format(header, trees);
    }

    /// <summary>Multiplies the values of the trees that are kept, and removes the others.</summary>
    /// <param name="text">The model.</param>
    /// <param name="factor">The factor of every leaf.</param>
    /// <param name="isKept">Decides by a tree's index.</param>
    public static string Scale(string text, double factor, Func<int, bool> isKept)
    {
        var (header, trees) = Parse(text);
        var kept = trees.Where((_, index) => isKept(index));
        return Format(
            header,
            kept.Select(tree => string.Join('\n', tree.Split('\n').Select(Multiply)))
        );

        string Multiply(string line)
        {
            if (
                Array.Find(ValueKeys, key => line.StartsWith(key, StringComparison.Ordinal))
                is not { } key
            )
                return line;

            var values = line[key.Length..]
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(value => factor * double.Parse(value, CultureInfo.InvariantCulture));
            return key
                + string.Join(
                    ' ',
                    values.Select(value => value.ToString(CultureInfo.InvariantCulture))
                );
        }
    }

    /// <inheritdoc cref="TreePruning"/>
    public static string Prune(string text, int feature)
    {
        var (header, trees) = Parse(text);
        return Format(
            header,
            trees.Zip(DecisionTree.ReadAll(text), (lines, tree) =>
                TreePruning.Prune(lines, tree, feature)
            )
        );
    }

    /// <summary>Appends the trees of a later model, whose header describes the features of both.</summary>
    public static string Join(string earlier, string later)
    {
        var (header, trees) = Parse(later);
        return Format(header, Parse(earlier).Trees.Concat(trees));
    }

    private static void Set(List<string> header, string key, object value)
    {
        header.RemoveAll(line => line.StartsWith($"{key}=", StringComparison.Ordinal));
        header.Add($"{key}={value}");
    }

    /// <summary>Splits a model into its header lines and its trees, without their numbers.</summary>
    private static (List<string> Header, List<string> Trees) Parse(string text)
    {
        var model = text.AsSpan();
        model = model.IndexOf(TreesEnd) is >= 0 and var end ? model[..end] : model;
        var parts = model.Split(TreeStart);
        parts.MoveNext();

        // tree_sizes holds each tree's length in bytes, which any edit invalidates. Without it LightGBM reads the trees in sequence.
        var header = model[parts.Current]
            .ToString()
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => !line.StartsWith("tree_sizes=", StringComparison.Ordinal));
        List<string> trees = [];
        while (parts.MoveNext())
        {
            var tree = model[parts.Current];
            trees.Add(tree[(tree.IndexOf('\n') + 1)..].TrimEnd('\n').ToString());
        }
        return ([.. header], trees);
    }

    private static string Format(List<string> header, IEnumerable<string> trees)
    {
        List<string> parts = [string.Join('\n', header), "\n"];
        foreach (var (index, tree) in trees.Index())
            parts.AddRange(FormattableString.Invariant($"{TreeStart}{index}\n"), tree, "\n\n");
        return string.Concat([.. parts, $"\n{TreesEnd}\n"]);
    }
}
