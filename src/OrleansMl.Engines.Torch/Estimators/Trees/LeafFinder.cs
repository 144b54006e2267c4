using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>
/// Finds the leaves of a chunk of rows. Each split moves all rows that have reached it, by vector instructions. For small trees, this is
/// several times faster than a walk per row, whose branches the processor cannot predict.
/// </summary>
internal sealed class LeafFinder(RowStore<float> features)
{
    /// <summary>The rows of a chunk; a multiple of every vector width.</summary>
    public const int ChunkRows = 128;

    private const int MaxVectorizedSplits = 128;
    private const int MaxVectorizedWords = 8;
    private const int WordBits = 32;

    private readonly float[] _columns = new float[ChunkRows * features.Width];

    /// <summary>For each categorical feature so far, the index of each row's word in a set of categories, and then its bit.</summary>
    private readonly Dictionary<int, int[]> _categories = [];
    private readonly int[] _nodes = new int[ChunkRows];

    /// <summary>Loads a chunk of at most <see cref="ChunkRows"/> rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Load(int first, int rows)
    {
        _categories.Clear();
        for (var row = 0; row < rows; row++)
        {
            var values = features[first + row];
            for (var feature = 0; feature < values.Length; feature++)
                _columns[(feature * ChunkRows) + row] = values[feature];
        }
    }

    /// <summary>Replaces the target means that follow a category's index in the loaded rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void WriteMeans(int feature, CategoryTransform category, int rows)
    {
        Span<float> values = stackalloc float[1 + category.MeansPerValue];
        for (var row = 0; row < rows; row++)
        {
            category.WriteForTrees((int)_columns[(feature * ChunkRows) + row], values);
            for (var i = 1; i < values.Length; i++)
                _columns[((feature + i) * ChunkRows) + row] = values[i];
        }
    }

    /// <summary>Returns the complement of each loaded row's leaf index, valid until the next call.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ReadOnlySpan<int> Find(DecisionTree tree)
    {
        var splits = tree.Features.Length;
        Array.Fill(_nodes, splits == 0 ? ~0 : 0);
        if (splits > MaxVectorizedSplits)
        {
            for (var row = 0; row < ChunkRows; row++)
            {
                while (_nodes[row] >= 0)
                    Move(tree, row);
            }
            return _nodes;
        }

        // A split has a lower index than its children, so one pass suffices.
        for (var split = 0; split < splits; split++)
        {
            if (!tree.IsCategorical(split))
                MoveByThreshold(tree, split);
            else if (tree.CategoryBits(split).Length <= MaxVectorizedWords)
                MoveByCategory(tree, split);
            else
                MoveByList(tree, split);
        }
        return _nodes;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Move(DecisionTree tree, int row)
    {
        var split = _nodes[row];
        var goesLeft = tree.GoesLeft(split, _columns[(tree.Features[split] * ChunkRows) + row]);
        _nodes[row] = goesLeft ? tree.Left[split] : tree.Right[split];
    }

    /// <summary>The sets of an ID take kilobytes each as bits, which would not stay in the cache, but have few members.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MoveByList(DecisionTree tree, int split)
    {
        ReadOnlySpan<int> categories = tree.ListCategories(split);
        var values = _columns.AsSpan(tree.Features[split] * ChunkRows, ChunkRows);
        var left = tree.Left[split];
        var right = tree.Right[split];
        for (var first = 0; first < ChunkRows; first += WordBits)
        {
            for (var rows = FindRows(split, first); rows != 0; rows &= rows - 1)
            {
                var row = first + BitOperations.TrailingZeroCount(rows);
                _nodes[row] =
                    values[row] >= 0 && categories.Contains((int)values[row]) ? left : right;
            }
        }
    }

    /// <summary>Returns a bit for each of the next <see cref="WordBits"/> rows that has reached a split.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private uint FindRows(int split, int first)
    {
        var nodes = MemoryMarshal.Cast<int, Vector128<int>>(_nodes.AsSpan(first, WordBits));
        var rows = 0u;
        for (var i = 0; i < nodes.Length; i++)
            rows |=
                Vector128.Equals(nodes[i], Vector128.Create(split)).ExtractMostSignificantBits()
                << (i * Vector128<int>.Count);
        return rows;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MoveByCategory(DecisionTree tree, int split)
    {
        var set = tree.CategoryBits(split);
        var here = new Vector<int>(split);
        var left = new Vector<int>(tree.Left[split]);
        var right = new Vector<int>(tree.Right[split]);
        var nodes = MemoryMarshal.Cast<int, Vector<int>>(_nodes.AsSpan());
        var places = MemoryMarshal.Cast<int, Vector<int>>(PlacesOf(tree.Features[split]).AsSpan());
        for (var i = 0; i < nodes.Length; i++)
        {
            var words = Vector<int>.Zero;
            for (var word = 0; word < set.Length; word++)
                words |=
                    Vector.Equals(places[i], new Vector<int>(word))
                    & new Vector<int>((int)set[word]);

            var goesRight = Vector.Equals(words & places[nodes.Length + i], Vector<int>.Zero);
            var child = Vector.ConditionalSelect(goesRight, right, left);
            nodes[i] = Vector.ConditionalSelect(Vector.Equals(nodes[i], here), child, nodes[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int[] PlacesOf(int feature)
    {
        if (_categories.TryGetValue(feature, out var places))
            return places;

        places = new int[2 * ChunkRows];
        for (var row = 0; row < ChunkRows; row++)
        {
            var value = _columns[(feature * ChunkRows) + row];
            places[row] = value >= 0 ? (int)value / WordBits : -1;
            places[ChunkRows + row] = 1 << ((int)value % WordBits);
        }
        _categories[feature] = places;
        return places;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MoveByThreshold(DecisionTree tree, int split)
    {
        var rounded = (float)tree.Thresholds[split];
        var threshold = new Vector<float>(
            rounded > tree.Thresholds[split] ? MathF.BitDecrement(rounded) : rounded
        );
        var sendsMissingLeft = tree.SendsMissingLeft(split);
        var here = new Vector<int>(split);
        var left = new Vector<int>(tree.Left[split]);
        var right = new Vector<int>(tree.Right[split]);
        var values = MemoryMarshal.Cast<float, Vector<float>>(
            _columns.AsSpan(tree.Features[split] * ChunkRows, ChunkRows)
        );
        var nodes = MemoryMarshal.Cast<int, Vector<int>>(_nodes.AsSpan());
        for (var i = 0; i < nodes.Length; i++)
        {
            // Every comparison with a missing value is false.
            var goesLeft = sendsMissingLeft
                ? ~Vector.GreaterThan(values[i], threshold)
                : Vector.LessThanOrEqual(values[i], threshold);
            var child = Vector.ConditionalSelect(goesLeft, left, right);
            nodes[i] = Vector.ConditionalSelect(Vector.Equals(nodes[i], here), child, nodes[i]);
        }
    }
}
