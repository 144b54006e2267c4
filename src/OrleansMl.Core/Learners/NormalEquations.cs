using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Learners;

/// <summary>
/// A small positive definite system A·w = g and a vector z, in a caller's buffer. Each row holds A's upper triangle, then g and z, so one
/// vectorized elimination (LDLᵀ) serves both. Every lane does the same arithmetic, so the results do not depend on the vector width.
/// </summary>
internal readonly ref struct NormalEquations(int size, Span<double> cells)
{
    private readonly Span<double> _cells = cells;
    private readonly int _stride = StrideOf(size);

    public static int CellsFor(int size) => (size + 1) * StrideOf(size);

    /// <summary>Returns a row. The one after the last is scratch space.</summary>
    public Span<double> this[int row] => _cells.Slice(row * _stride, _stride);

    /// <summary>Adds the prior's precisions to the diagonal and eliminates. Afterwards, the diagonal holds the pivots' reciprocals.</summary>
    /// <returns>z·w, and z·A⁻¹·z.</returns>
    public (double Mean, double Variance) Eliminate(ReadOnlySpan<double> precisions)
    {
        var (mean, variance) = (0.0, 0.0);
        for (var k = 0; k < size; k++)
        {
            var row = this[k];

            // Only rounding can make the pivot negative.
            var reciprocal = row[k] = 1 / (Math.Max(row[k], 0) + precisions[k]);
            mean += row[size + 1] * row[size] * reciprocal;
            variance += row[size + 1] * row[size + 1] * reciprocal;
            for (var j = k + 1; j < size; j++)
                Subtract(this[j], row, row[j] * reciprocal, first: j);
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

    /// <summary>Returns one element of the diagonal of A⁻¹ after the elimination.</summary>
    public double VarianceOf(int index)
    {
        var unit = this[size];
        unit.Clear();
        unit[index] = 1;

        var variance = 0.0;
        for (var k = index; k < size; k++)
        {
            var row = this[k];
            var factor = unit[k] * row[k];
            variance += unit[k] * factor;
            Subtract(unit, row, factor, first: k + 1);
        }
        return variance;
    }

    private static int StrideOf(int size) =>
        (size + 1 + Vector<double>.Count) / Vector<double>.Count * Vector<double>.Count;

    // It may also change cells before the first, which nothing reads any more.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Subtract(
        Span<double> target,
        ReadOnlySpan<double> row,
        double factor,
        int first
    )
    {
        var targets = MemoryMarshal.Cast<double, Vector<double>>(target);
        var rows = MemoryMarshal.Cast<double, Vector<double>>(row);
        for (var i = first / Vector<double>.Count; i < targets.Length; i++)
            targets[i] -= rows[i] * factor;
    }
}
