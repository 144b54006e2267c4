using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Core.Explanations.Scores;

namespace OrleansMl.Engines.Onnx.Evaluator.Trees;

/// <summary>Divides a feature's values into the bins that its splits distinguish. The last bin is for NaN.</summary>
internal sealed class FeatureBins
{
    private const int Fanout = 16;

    // The inclusive upper bound of each bin.
    private readonly double[] _bounds;

    // A search tree over the bounds, from its root. An entry is the largest of its Fanout children in the next level.
    private readonly double[][] _levels;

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

        List<double[]> levels = [Pad(_bounds)];
        while (levels[0].Length > Fanout)
            levels.Insert(0, Pad([.. levels[0].Chunk(Fanout).Select(children => children[^1])]));
        _levels = [.. levels];
    }

    public int Count => _bounds.Length + 1;

    public long Bytes => sizeof(double) * (_bounds.Length + _levels.Sum(level => level.LongLength));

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
        if (double.IsNaN(value))
            return _bounds.Length;

        var values = new Vector<double>(value);
        nuint bin = 0;
        foreach (var level in _levels)
        {
            bin *= Fanout;
            ref var children = ref Unsafe.Add(ref MemoryMarshal.GetArrayDataReference(level), bin);
            var smaller = Vector<long>.Zero;
            for (var i = 0; i < Fanout; i += Vector<double>.Count)
                smaller -= Vector.LessThan(Vector.LoadUnsafe(ref children, (nuint)i), values);
            bin += (nuint)Vector.Sum(smaller);
        }
        return (int)bin;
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

    private static double[] Pad(double[] level) =>
        [.. level, .. Enumerable.Repeat(double.PositiveInfinity, -level.Length & (Fanout - 1))];
}
