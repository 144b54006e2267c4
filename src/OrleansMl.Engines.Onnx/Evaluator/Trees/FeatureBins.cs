using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using OrleansMl.Core.Explanations.Scores;

namespace OrleansMl.Engines.Onnx.Evaluator.Trees;

/// <summary>Divides a feature's values into the bins that its splits distinguish. The last bin is for NaN.</summary>
internal sealed class FeatureBins
{
    private const int Fanout = 16;

    // The inclusive upper bound of each bin.
    private readonly double[] _bounds;

    // A search tree over the bounds, level by level. An entry is the largest of its child node's entries.
    private readonly float[] _tree;
    private readonly uint _lastLevel;

    public FeatureBins(IEnumerable<Split> splits)
    {
        HashSet<double> bounds = [double.PositiveInfinity];
        foreach (var split in splits)
        {
            if (split.Categories is null)
                bounds.Add(split.Threshold);
            foreach (var category in split.Categories ?? [])
            {
                bounds.Add(Math.BitDecrement(category));
                bounds.Add(category);
            }
        }
        _bounds = [.. bounds];
        Array.Sort(_bounds);

        var span = 1;
        while (span * Fanout < _bounds.Length)
        {
            span *= Fanout;
            _lastLevel += (uint)span;
        }

        _tree = new float[_lastLevel + _bounds.Length + Fanout];
        Array.Fill(_tree, float.PositiveInfinity);
        for (var level = 0; span > 0; span /= Fanout)
        {
            for (var entry = 0; entry < _bounds.Length / span; entry++)
                _tree[level + entry] = RoundDown(_bounds[((entry + 1) * span) - 1]);
            level = (level + 1) * Fanout;
        }
    }

    public int Count => _bounds.Length + 1;

    public long Bytes => (sizeof(double) * _bounds.LongLength) + (sizeof(float) * _tree.LongLength);

    public int Find(double value)
    {
        if (double.IsNaN(value))
            return _bounds.Length;
        var found = Array.BinarySearch(_bounds, value);
        return found < 0 ? ~found : found;
    }

    /// <summary>Returns the same as <see cref="Find"/>, without its unpredictable branches.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int FindWithVectors(double value)
    {
        // The exporters' features are floats, so in practice only NaN takes this path.
        if ((float)value != value)
            return Find(value);

        var values = Vector256.Create((float)value);
        ref var tree = ref MemoryMarshal.GetArrayDataReference(_tree);
        var node = 0u;
        while (true)
        {
            var lower = Vector256.LessThan(Vector256.LoadUnsafe(ref tree, node), values);
            var upper = Vector256.LessThan(
                Vector256.LoadUnsafe(ref tree, node + (Fanout / 2)),
                values
            );
            var entry =
                node
                + uint.PopCount(lower.ExtractMostSignificantBits())
                + uint.PopCount(upper.ExtractMostSignificantBits());
            if (node >= _lastLevel)
                return (int)(entry - _lastLevel);
            node = (entry + 1) * Fanout;
        }
    }

    /// <summary>Returns for each bin whether its values pass one of the feature's splits.</summary>
    public bool[] Test(Split split)
    {
        var passes = new bool[Count];
        if (split.Categories is null)
            passes.AsSpan(0, Find(split.Threshold) + 1).Fill(true);
        foreach (var category in split.Categories ?? [])
            passes[Find(category)] = true;
        passes[^1] = split.MissingPasses;
        return passes;
    }

    /// <summary>A float exceeds the result exactly if it exceeds the bound. Rounding to the nearest float would move rows to other leaves.</summary>
    private static float RoundDown(double bound) =>
        (float)bound > bound ? MathF.BitDecrement((float)bound) : (float)bound;
}
