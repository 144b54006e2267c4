using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using OrleansMl.Core.Averaging;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Core.Rounds.FixedPoint;

/// <summary>
/// Computes an update's statistics in one pass. Per window (<see cref="RoundWindow"/>), squares accumulate in eight lanes by index and are
/// reduced in a fixed order, so results are bit-identical for scalar code and any vector width, from memory or file. A 32-bit float's square is
/// exact in 64 bits, so fused multiply-add makes no difference.
/// </summary>
public static class UpdateStatistics
{
    private const int Lanes = 8;
    private const int MagnitudeBits = int.MaxValue;

    /// <summary>The bits of infinity: magnitudes from here on aren't finite.</summary>
    private const int InfinityBits = 0x7F80_0000;

    /// <summary>Measures a whole update.</summary>
    public static VectorStatistics Of(ReadOnlySpan<float> values)
    {
        var statistics = new VectorStatistics(Finite: true, 0, 0);
        for (; values.Length > 0; values = values[Math.Min(RoundWindow.Elements, values.Length)..])
            statistics = Join(
                statistics,
                OfWindow(values[..Math.Min(RoundWindow.Elements, values.Length)])
            );
        return statistics;
    }

    /// <summary>Measures one tensor set of an update, window by window.</summary>
    /// <param name="file">An update whose shapes are already validated.</param>
    /// <param name="set">0 for the weight deltas, 1 for SCAFFOLD's control variate deltas.</param>
    public static VectorStatistics Of(UpdateFile file, int set)
    {
        ArgumentNullException.ThrowIfNull(file);
        if (file.TryGetFloats(set, out var floats))
            return Of(floats.Span);
        var elements = file.Layout.Elements;
        var statistics = new VectorStatistics(Finite: true, 0, 0);
        var values = new float[Math.Min(RoundWindow.Elements, elements)];
        for (long window = 0; window < RoundWindow.Count(elements); window++)
        {
            var (offset, count) = RoundWindow.At(window, elements);
            file.Read(set, offset, values.AsSpan(0, count));
            statistics = Join(statistics, OfWindow(values.AsSpan(0, count)));
        }
        return statistics;
    }

    /// <summary>The scalar reference that <see cref="OfWindow"/> must match.</summary>
    internal static VectorStatistics OfWindowScalar(ReadOnlySpan<float> values)
    {
        Span<double> sums = stackalloc double[Lanes];
        sums.Clear();
        return Finish(sums, 0, values);
    }

    private static VectorStatistics OfWindow(ReadOnlySpan<float> values)
    {
        if (!Vector256.IsHardwareAccelerated)
            return OfWindowScalar(values);
        var low = Vector256<double>.Zero;
        var high = Vector256<double>.Zero;
        var largest = Vector256<int>.Zero;
        ref var value = ref MemoryMarshal.GetReference(values);
        var i = 0;
        for (; i <= values.Length - Lanes; i += Lanes)
        {
            var eight = Vector256.LoadUnsafe(ref value, (nuint)i);
            largest = Vector256.Max(largest, eight.AsInt32() & Vector256.Create(MagnitudeBits));
            var (first, second) = Vector256.Widen(eight);
            low += first * first;
            high += second * second;
        }
        Span<double> sums = stackalloc double[Lanes];
        low.CopyTo(sums);
        high.CopyTo(sums[4..]);
        var max = 0;
        for (var lane = 0; lane < Lanes; lane++)
            max = Math.Max(max, largest[lane]);
        return Finish(sums, max, values[i..]);
    }

    private static VectorStatistics Finish(Span<double> sums, int largest, ReadOnlySpan<float> rest)
    {
        for (var i = 0; i < rest.Length; i++)
        {
            double value = rest[i];
            sums[i % Lanes] += value * value;
            largest = Math.Max(largest, BitConverter.SingleToInt32Bits(rest[i]) & MagnitudeBits);
        }
        return new VectorStatistics(
            largest < InfinityBits,
            BitConverter.Int32BitsToSingle(largest),
            ((sums[0] + sums[1]) + (sums[2] + sums[3]))
                + ((sums[4] + sums[5]) + (sums[6] + sums[7]))
        );
    }

    private static VectorStatistics Join(VectorStatistics a, VectorStatistics b) =>
        new(a.Finite && b.Finite, Math.Max(a.Largest, b.Largest), a.SquaredNorm + b.SquaredNorm);
}
