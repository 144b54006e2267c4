using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Core.Numerics;

/// <summary>Searches up to a few thousand sorted numbers with vector comparisons, because a binary search mispredicts half its branches.</summary>
internal sealed class SortedIndex
{
    private const int BlockLength = 32;

    private readonly double[] _values;
    private readonly double[] _blockEnds;

    public SortedIndex(ReadOnlySpan<double> sorted)
    {
        _values = CreatePadded(sorted.Length, BlockLength);
        sorted.CopyTo(_values);

        var blocks = sorted.Length / BlockLength;
        _blockEnds = CreatePadded(blocks, Vector256<double>.Count);
        for (var block = 0; block < blocks; block++)
            _blockEnds[block] = sorted[((block + 1) * BlockLength) - 1];
    }

    /// <summary>Returns how many of the numbers are smaller than a value.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int CountBelow(double value)
    {
        var first = CountBelow(_blockEnds, value) * BlockLength;
        return first + CountBelow(_values.AsSpan(first, BlockLength), value);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int CountBelow(ReadOnlySpan<double> numbers, double value)
    {
        var limit = Vector256.Create(value);
        var counts = Vector256<long>.Zero;
        foreach (var vector in MemoryMarshal.Cast<double, Vector256<double>>(numbers))
            counts -= Vector256.LessThan(vector, limit).AsInt64();
        return (int)Vector256.Sum(counts);
    }

    private static double[] CreatePadded(int length, int multiple)
    {
        var padded = new double[((length / multiple) + 1) * multiple];
        Array.Fill(padded, double.PositiveInfinity);
        return padded;
    }
}
