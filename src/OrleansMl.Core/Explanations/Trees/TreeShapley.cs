using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Trees;

namespace OrleansMl.Core.Explanations.Trees;

/// <summary>
/// Computes exact Shapley values of a sum of trees against a background set (interventional TreeSHAP, Lundberg et al., Nature Machine
/// Intelligence 2, 2020). For a row and one background row, a leaf is reached when one set of players has the row's values and another set has
/// the background's; the leaf's weight follows from the sizes of the two sets. Background rows that take the same path are walked together, as a bit mask.
/// </summary>
/// <param name="background">The encoded features of each background row.</param>
/// <param name="players">The player of each feature.</param>
/// <param name="count">The number of players.</param>
public sealed class TreeShapley(IReadOnlyList<double[]> background, int[] players, int count)
{
    private const int BlockRows = 128;
    private const int TableSide = 32;

    private static readonly double[] Weights =
    [
        .. Enumerable
            .Range(0, TableSide * TableSide)
            .Select(i => Orders(i / TableSide, i % TableSide)),
    ];

    private readonly Side[] _sides = new Side[count];
    private ISplitTree _tree = null!;
    private int[] _features = [];
    private int[] _left = [];
    private int[] _right = [];
    private double[] _leaves = [];
    private double[][] _block = [];
    private UInt128?[] _goingLeft = [];
    private double[] _row = [];
    private double[] _contributions = [];
    private double _factor;

    private enum Side : byte
    {
        Open,
        In,
        Out,
    }

    /// <summary>The decisions visited so far: a measure of cost that does not depend on the machine.</summary>
    public long Steps { get; private set; }

    /// <summary>Adds one tree's Shapley values, averaged over the background.</summary>
    /// <param name="tree">The tree.</param>
    /// <param name="weight">Multiplies its leaves.</param>
    /// <param name="rows">The encoded features of the rows to explain.</param>
    /// <param name="contributions">For each row, one sum per player.</param>
    public void Add(
        ISplitTree tree,
        double weight,
        IReadOnlyList<double[]> rows,
        IReadOnlyList<double[]> contributions
    )
    {
        ArgumentNullException.ThrowIfNull(tree);
        ArgumentNullException.ThrowIfNull(rows);
        ArgumentNullException.ThrowIfNull(contributions);
        if (tree.Features.Length == 0)
            return;

        _tree = tree;
        _features = tree.Features;
        _left = tree.Left;
        _right = tree.Right;
        _leaves = tree.Leaves;
        _factor = weight / background.Count;
        if (_goingLeft.Length < _features.Length)
            _goingLeft = new UInt128?[_features.Length];

        foreach (var block in background.Chunk(BlockRows))
        {
            _block = block;
            Array.Clear(_goingLeft, 0, _features.Length);
            for (var i = 0; i < rows.Count; i++)
            {
                _row = rows[i];
                _contributions = contributions[i];
                Walk(0, UInt128.MaxValue >> (BlockRows - block.Length), 0, 0);
            }
        }
    }

    /// <summary>Returns what the leaves below a node give to each player that is in, and take from each player that is out.</summary>
    // A report is often the first caller, and unoptimized 128-bit arithmetic would take most of its time.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private (double In, double Out) Walk(int node, UInt128 rows, int inside, int outside)
    {
        var gain = 0.0;
        var loss = 0.0;
        while (node >= 0)
        {
            Steps++;
            var goesLeft = _tree.GoesLeft(node, _row[_features[node]]);
            var (ours, other) = goesLeft
                ? (_left[node], _right[node])
                : (_right[node], _left[node]);
            var left = _goingLeft[node] ??= FindGoingLeft(node);
            var apart = rows & (goesLeft ? ~left : left);
            var player = players[_features[node]];
            node = ours;
            if (apart == UInt128.Zero || _sides[player] is Side.In)
                continue;

            var below =
                _sides[player] is Side.Out
                    ? Walk(other, apart, inside, outside)
                    : Branch(player, ours, other, apart, inside, outside);
            gain = gain + below.In;
            loss = loss + below.Out;
            rows ^= apart;
            if (rows == UInt128.Zero)
                return (gain, loss);
        }

        var value = _leaves[~node] * (int)UInt128.PopCount(rows);
        return (
            gain + (value * Weight(inside - 1, outside)),
            loss + (value * Weight(inside, outside - 1))
        );
    }

    private (double In, double Out) Branch(
        int player,
        int ours,
        int other,
        UInt128 rows,
        int inside,
        int outside
    )
    {
        _sides[player] = Side.In;
        var with = Walk(ours, rows, inside + 1, outside);
        _sides[player] = Side.Out;
        var without = Walk(other, rows, inside, outside + 1);
        _sides[player] = Side.Open;

        _contributions[player] += (with.In - without.Out) * _factor;
        return (with.In + without.In, with.Out + without.Out);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private UInt128 FindGoingLeft(int decision)
    {
        var mask = UInt128.Zero;
        for (var i = 0; i < _block.Length; i++)
        {
            if (_tree.GoesLeft(decision, _block[i][_features[decision]]))
                mask |= UInt128.One << i;
        }
        return mask;
    }

    private static double Weight(int before, int after)
    {
        if (before < 0 || after < 0)
            return 0;
        return before < TableSide && after < TableSide
            ? Weights[(before * TableSide) + after]
            : Orders(before, after);
    }

    /// <summary>Returns the fraction of all orders in which a player follows one set of players and precedes another: a! · b! / (a + b + 1)!.</summary>
    private static double Orders(int before, int after)
    {
        var fraction = 1.0 / (before + after + 1);
        for (var i = 1; i <= before; i++)
            fraction *= (double)i / (after + i);
        return fraction;
    }
}
