using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansMl.Core.Training.Trees;

/// <summary>A tree parsed from LightGBM's text format. Rows that satisfy a split go left; a negative child is the leaf ~child.</summary>
public sealed class DecisionTree : ISplitTree
{
    /// <summary>The prefix of the line that lists the split features.</summary>
    public const string FeaturesKey = "split_feature=";

    private const int IsCategory = 1;
    private const int MissingLeft = 2;
    private const int MissingKnown = 2;

    private readonly double[] _leafRows;
    private readonly int[] _kinds;
    private readonly int[] _categoryStarts;
    private readonly uint[] _categoryBits;
    private readonly int[]?[] _categories;

    private DecisionTree(ReadOnlySpan<char> lines)
    {
        Features = Read<int>(lines, "\n" + FeaturesKey);
        Thresholds = Read<double>(lines, "\nthreshold=");
        Left = Read<int>(lines, "\nleft_child=");
        Right = Read<int>(lines, "\nright_child=");
        Leaves = Read<double>(lines, "\nleaf_value=");
        _leafRows = Read<double>(lines, "\nleaf_count=");
        _kinds = Read<int>(lines, "\ndecision_type=");
        _categoryStarts = Read<int>(lines, "\ncat_boundaries=");
        _categoryBits = Read<uint>(lines, "\ncat_threshold=");
        _categories = new int[Features.Length][];
    }

    /// <summary>The feature of each split.</summary>
    public int[] Features { get; }

    /// <summary>The inclusive threshold for going left or, for a categorical split, the index of its category set.</summary>
    public double[] Thresholds { get; }

    /// <summary>The child of each split for rows that satisfy it.</summary>
    public int[] Left { get; }

    /// <summary>The child of each split for the other rows.</summary>
    public int[] Right { get; }

    /// <summary>The leaf values.</summary>
    public double[] Leaves { get; }

    /// <summary>The mean leaf value of the rows that the tree was trained on.</summary>
    internal double Mean => MeanOf(leaf => leaf);

    /// <summary>The variance of the leaf values over those rows.</summary>
    internal double Variance => MeanOf(leaf => leaf * leaf) - (Mean * Mean);

    /// <summary>Returns whether a split tests for a set of categories.</summary>
    public bool IsCategorical(int decision) => (_kinds[decision] & IsCategory) != 0;

    /// <summary>Returns the categories that go left at a categorical split, one bit each.</summary>
    public ReadOnlySpan<uint> CategoryBits(int decision)
    {
        var place = (int)Thresholds[decision];
        return _categoryBits.AsSpan(_categoryStarts[place].._categoryStarts[place + 1]);
    }

    /// <summary>Returns the categories that go left at a split; null for a numeric split.</summary>
    public IEnumerable<int>? CategoriesOf(int decision) =>
        IsCategorical(decision) ? ListCategories(decision) : null;

    /// <summary>Returns the categories that go left at a categorical split, ascending.</summary>
    public int[] ListCategories(int decision) => _categories[decision] ??= ReadCategories(decision);

    /// <summary>Checks whether a missing value goes left. It is treated as 0 if training saw no missing values.</summary>
    public bool SendsMissingLeft(int decision) =>
        (_kinds[decision] & IsCategory) == 0
        && (
            (_kinds[decision] >> 2 & 3) == MissingKnown
                ? (_kinds[decision] & MissingLeft) != 0
                : Thresholds[decision] >= 0
        );

    /// <summary>Returns each split's <c>decision_type</c> such that a missing number takes the same branch as its feature's fill value.</summary>
    /// <param name="fills">The fill values by feature. Splits on other features keep their type.</param>
    internal IEnumerable<int> KindsWithFills(IReadOnlyDictionary<int, double> fills) =>
        _kinds.Select(
            (kind, decision) =>
                fills.TryGetValue(Features[decision], out var fill)
                    ? (MissingKnown << 2) | (fill <= Thresholds[decision] ? MissingLeft : 0)
                    : kind
        );

    /// <summary>Returns the leaf value for a row.</summary>
    public double Predict(ReadOnlySpan<float> row)
    {
        var place = Features.Length == 0 ? -1 : 0;
        while (place >= 0)
            place = Next(place, row);
        return Leaves[~place];
    }

    /// <summary>Returns the child that a split sends a row to: another split, or the complement of a leaf index.</summary>
    public int Next(int decision, ReadOnlySpan<float> row) =>
        GoesLeft(decision, row[Features[decision]]) ? Left[decision] : Right[decision];

    /// <summary>Parses all trees in a model's text, in order.</summary>
    public static IReadOnlyList<DecisionTree> ReadAll(string text)
    {
        List<DecisionTree> trees = [];
        foreach (var range in text.AsSpan().Split("\nTree="))
        {
            if (range.Start.Value > 0)
                trees.Add(new(Before(text.AsSpan(range), "\n\n")));
        }
        return trees;
    }

    /// <inheritdoc/>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool GoesLeft(int decision, double value)
    {
        if ((_kinds[decision] & IsCategory) == 0)
            return double.IsNaN(value) ? SendsMissingLeft(decision) : value <= Thresholds[decision];
        if (!(value >= 0))
            return false;
        var place = (int)Thresholds[decision];
        var word = _categoryStarts[place] + ((int)value / 32);
        return word < _categoryStarts[place + 1]
            && (_categoryBits[word] >> ((int)value % 32) & 1) != 0;
    }

    private int[] ReadCategories(int decision)
    {
        var words = CategoryBits(decision);
        List<int> categories = [];
        for (var word = 0; word < words.Length; word++)
        {
            for (var bits = words[word]; bits != 0; bits &= bits - 1)
                categories.Add((word * 32) + BitOperations.TrailingZeroCount(bits));
        }
        return [.. categories];
    }

    private double MeanOf(Func<double, double> valueOf) =>
        _leafRows.Sum() is > 0 and var rows
            ? Leaves.Zip(_leafRows, (leaf, count) => valueOf(leaf) * count).Sum() / rows
            : Leaves.Average(valueOf);

    // An update parses its model several times, so this creates no strings.
    private static T[] Read<T>(ReadOnlySpan<char> lines, string key)
        where T : INumber<T>
    {
        var start = lines.IndexOf(key);
        var line = start < 0 ? [] : Before(lines[(start + key.Length)..], "\n");
        if (line.IsEmpty)
            return [];

        var values = new T[line.Count(' ') + 1];
        var next = 0;
        foreach (var range in line.Split(' '))
            values[next++] = line[range] switch
            {
                "inf" => T.CreateChecked(double.PositiveInfinity),
                "-inf" => T.CreateChecked(double.NegativeInfinity),
                var number => T.Parse(number, CultureInfo.InvariantCulture),
            };
        return values;
    }

    private static ReadOnlySpan<char> Before(ReadOnlySpan<char> text, string end) =>
        text.IndexOf(end) is >= 0 and var length ? text[..length] : text;
}
