using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansMl.Learners.Keys;

/// <summary>
/// A small positive definite system A·w = g and a vector z, in a caller's buffer. Each row holds A's upper triangle, then g and z, so one
/// vectorized elimination (LDLᵀ) serves both. Every lane does the same arithmetic, so the results do not depend on the vector width.
/// </summary>
internal readonly ref struct NormalEquations(int size, Span<double> cells)
{
    private readonly Span<double> _cells = cells[..CellsFor(size)];
    private readonly int _stride = StrideOf(size);

    private static int Pair => 2 * Vector<double>.Count;

    public static int CellsFor(int size) => size * StrideOf(size);

    public Span<double> this[int row] => _cells.Slice(row * _stride, _stride);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void SetColumn(int column, ReadOnlySpan<double> values)
    {
        var target = _cells[column..];
        var stride = _stride;
        for (var row = 0; row < values.Length; row++)
            target[row * stride] = values[row];
    }

    /// <summary>Adds the prior's precisions to the diagonal and eliminates. Afterwards, the diagonal holds the pivots' reciprocals.</summary>
    /// <returns>z·w, and z·A⁻¹·z.</returns>
    public (double Mean, double Variance) Eliminate(ReadOnlySpan<double> precisions)
    {
        var mean = 0.0;
        var variance = 0.0;
        for (var k = 0; k < size; k++)
        {
            SubtractEarlierRows(k);
            var row = this[k];

            // Only rounding can make the pivot negative.
            var reciprocal = 1 / (double.MaxNative(row[k], 0) + precisions[k]);
            row[k] = reciprocal;
            mean += row[size + 1] * row[size] * reciprocal;
            variance += row[size + 1] * row[size + 1] * reciprocal;
        }
        return (mean, variance);
    }

    /// <summary>Computes w after the elimination.</summary>
    public void Solve(Span<double> weights)
    {
        for (var k = size - 1; k >= 0; k--)
        {
            var row = this[k];
            var value = row[size];
            for (var j = k + 1; j < size; j++)
                value -= row[j] * weights[j];
            weights[k] = value * row[k];
        }
    }

    /// <summary>Computes the first elements of the diagonal of A⁻¹ after the elimination, one in each lane.</summary>
    public void ComputeVariances(Span<double> variances)
    {
        Span<Vector<double>> units = stackalloc Vector<double>[size];
        for (var first = 0; first < variances.Length; first += Vector<double>.Count)
        {
            for (var k = first; k < size; k++)
                units[k] =
                    Vector.Equals<double>(Vector<double>.Indices, Vector.Create<double>(k - first))
                    & Vector<double>.One;

            // Updating all later rows at once keeps the subtractions independent of each other.
            var variance = Vector<double>.Zero;
            for (var k = first; k < size; k++)
            {
                var row = this[k][..units.Length];
                var factor = units[k] * row[k];
                variance += units[k] * factor;
                for (var j = k + 1; j < units.Length; j++)
                    units[j] -= factor * row[j];
            }

            for (var i = first; i < Math.Min(variances.Length, first + Vector<double>.Count); i++)
                variances[i] = variance[i - first];
        }
    }

    /// <summary>Returns the length of a row, which consists of whole pairs of vectors.</summary>
    public static int StrideOf(int size) => (size + 1 + Pair) / Pair * Pair;

    // Most of a key's arithmetic, so it keeps two sums in registers and skips bounds checks: the constructor has checked the size.
    private void SubtractEarlierRows(int row)
    {
        ref var origin = ref MemoryMarshal.GetReference(_cells);
        var stride = (nuint)_stride;
        var lanes = (nuint)Vector<double>.Count;
        var index = (nuint)row;
        for (var column = (nuint)(row / Pair * Pair); column < stride; column += 2 * lanes)
        {
            ref var target = ref Unsafe.Add(ref origin, (index * stride) + column);
            var low = Vector.LoadUnsafe(ref target);
            var high = Vector.LoadUnsafe(ref target, lanes);
            ref var earlier = ref origin;
            for (nuint k = 0; k < index; k++)
            {
                var factor = Vector.Create(
                    Unsafe.Add(ref earlier, index) * Unsafe.Add(ref earlier, k)
                );
                low -= Vector.LoadUnsafe(ref earlier, column) * factor;
                high -= Vector.LoadUnsafe(ref earlier, column + lanes) * factor;
                earlier = ref Unsafe.Add(ref earlier, stride);
            }
            low.StoreUnsafe(ref target);
            high.StoreUnsafe(ref target, lanes);
        }
    }
}
