using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Core.Training.Trees;

/// <summary>The trees of one output. Their leaf values are added to the initial scores.</summary>
/// <param name="text">The trees in LightGBM's text format, ordered by iteration, then class.</param>
public sealed class HeadTrees(double[] begin, string text)
{
    /// <summary>The initial score of a class that the trees never predict.</summary>
    public const double AbsentClassScore = double.NegativeInfinity;

    private const string TextName = "trees";
    private const string InitialScoresName = "begin";
    private IReadOnlyList<DecisionTree>? _trees;

    /// <summary>The initial score per class. Regression has one, as does binary classification (second class versus first).</summary>
    public double[] Begin => begin;

    /// <summary>The trees in LightGBM's own text.</summary>
    public string Text => text;

    public IReadOnlyList<DecisionTree> Trees => _trees ??= DecisionTree.ReadAll(Text);

    /// <summary>The number of trees, found without parsing them.</summary>
    public int Count => _trees?.Count ?? Text.AsSpan().Count("\nTree=");

    /// <summary>The number of boosting rounds, each of which has one tree per score.</summary>
    public int Rounds => Count / Begin.Length;

    /// <summary>Returns trees whose scores are multiplied by a factor and then shifted.</summary>
    /// <param name="factor">The factor of every score.</param>
    /// <param name="shifts">One per score; null for none.</param>
    public HeadTrees Scale(double factor, IReadOnlyList<double>? shifts = null) =>
        new(
            [.. Begin.Select((score, i) => (factor * score) + (shifts?[i] ?? 0))],
            factor == 1 ? Text : TreeText.Scale(Text, factor, _ => true)
        )
        {
            _trees = factor == 1 ? _trees : null,
        };

    /// <summary>Returns trees whose scores vary less around the same mean.</summary>
    /// <param name="factor">The factor of the leaves that stay.</param>
    /// <param name="maxRounds">The rounds that stay; those whose scores vary the least are removed.</param>
    public HeadTrees Shrink(double factor, int maxRounds)
    {
        var kept = Trees
            .Chunk(Begin.Length)
            .Index()
            .OrderByDescending(round => round.Item.Sum(tree => tree.Variance))
            .Take(maxRounds)
            .Select(round => round.Index)
            .ToHashSet();

        double[] begins = [.. Begin];
        foreach (var (index, tree) in Trees.Index())
            begins[index % Begin.Length] += (IsKept(index) ? 1 - factor : 1) * tree.Mean;
        return new(begins, TreeText.Scale(Text, factor, IsKept));

        bool IsKept(int tree) => kept.Contains(tree / Begin.Length);
    }

    /// <summary>Returns the trees for rows that have the lowest value of a feature, which they then no longer read.</summary>
    public HeadTrees Prune(int feature) => new(Begin, TreeText.Prune(Text, feature));

    /// <summary>Returns the trees that give the sum of these scores and of later ones.</summary>
    public HeadTrees Add(HeadTrees later)
    {
        ArgumentNullException.ThrowIfNull(later);
        return new(
            [.. Begin.Zip(later.Begin, (one, other) => one + other)],
            TreeText.Join(Text, later.Text)
        )
        {
            _trees = _trees is null ? null : [.. _trees, .. later.Trees],
        };
    }

    /// <summary>Returns the same trees for rows whose features are in other positions.</summary>
    /// <param name="places">For each feature, its index in such rows.</param>
    public HeadTrees Move(IReadOnlyList<int> places) =>
        new(Begin, TreeText.MoveFeatures(Text, places));

    /// <summary>Returns the same trees for three or more classes. A new class gets empty trees and the initial score <see cref="AbsentClassScore"/>.</summary>
    /// <param name="earlier">For each class, its index among the classes of these trees; -1 for a new class.</param>
    public HeadTrees WithClasses(IReadOnlyList<int> earlier)
    {
        ArgumentNullException.ThrowIfNull(earlier);
        // Two classes share one tree per iteration: the logistic function of s is the softmax of (0, s).
        var isBinary = Begin.Length == 1;
        double[] begins = isBinary ? [0, Begin[0]] : Begin;
        return new HeadTrees(
            [.. earlier.Select(index => index < 0 ? AbsentClassScore : begins[index])],
            TreeText.MoveClasses(
                Text,
                Begin.Length,
                [.. earlier.Select(index => isBinary ? index - 1 : index)]
            )
        );
    }

    /// <summary>Returns the same trees, except that they score a missing number like its feature's fill value.</summary>
    /// <param name="fills">The fill values, by numeric feature.</param>
    /// <param name="firstIteration">The number of leading iterations that stay unchanged.</param>
    public HeadTrees WithFills(IReadOnlyDictionary<int, double> fills, int firstIteration) =>
        new(Begin, TreeText.FillMissing(Text, fills, firstIteration * Begin.Length));

    /// <summary>Serializes the trees as arrays of a weights file.</summary>
    public IEnumerable<SafetensorsTensor> ToArrays(string prefix)
    {
        var bytes = Encoding.UTF8.GetBytes(Text);
        yield return new SafetensorsTensor(
            $"{prefix}.{TextName}",
            SafetensorsType.U8,
            [bytes.Length],
            bytes
        );
        yield return new SafetensorsTensor(
            $"{prefix}.{InitialScoresName}",
            SafetensorsType.F64,
            [Begin.Length],
            MemoryMarshal.AsBytes(Begin.AsSpan()).ToArray()
        );
    }

    /// <summary>Returns whether a file has the arrays of <see cref="ToArrays"/>.</summary>
    /// <param name="find">Looks up an array by name.</param>
    public static bool AreIn(Func<string, SafetensorsTensor?> find, string prefix)
    {
        ArgumentNullException.ThrowIfNull(find);
        return find($"{prefix}.{TextName}") is not null;
    }

    /// <summary>Reads what <see cref="ToArrays"/> wrote.</summary>
    /// <param name="find">Looks up an array by name.</param>
    public static HeadTrees Read(Func<string, SafetensorsTensor> find, string prefix)
    {
        ArgumentNullException.ThrowIfNull(find);
        return new(
            MemoryMarshal
                .Cast<byte, double>(find($"{prefix}.{InitialScoresName}").Data.Span)
                .ToArray(),
            Encoding.UTF8.GetString(find($"{prefix}.{TextName}").Data.Span)
        );
    }
}
