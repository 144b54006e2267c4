using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Core.Averaging;

/// <summary>
/// Computes <c>sum += round(value · factor)</c> in 64-bit integers. Each step (widen, multiply, add) is one IEEE operation per value, so scalar
/// code and vectors of any width are bit-identical. Multiplication and addition are never fused.
/// </summary>
internal static class FixedPointKernels
{
    /// <summary>
    /// 1.5 · 2⁵². Adding a value below 2⁵¹ in magnitude makes the CPU round it half to even; the sum's bits minus this constant's bits are then
    /// the integer. CPUs before AVX-512 cannot convert vectors of doubles to 64-bit integers.
    /// </summary>
    private const double Magic = 6_755_399_441_055_744;

    private const long MagicBits = 0x4338_0000_0000_0000;

    /// <summary>Adds one update.</summary>
    /// <param name="values">One value per sum.</param>
    /// <param name="factor">Coefficient · 2^bits.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Add(Span<long> sums, ReadOnlySpan<float> values, double factor)
    {
        var i = 0;
        ref var sum = ref MemoryMarshal.GetReference(sums);
        ref var value = ref MemoryMarshal.GetReference(values);
        if (Vector256.IsHardwareAccelerated)
        {
            var factors = Vector256.Create(factor);
            var bits = Vector256.Create(MagicBits);
            for (; i <= sums.Length - Vector256<long>.Count; i += Vector256<long>.Count)
            {
                ref var place = ref Unsafe.Add(ref sum, i);
                (
                    Vector256.LoadUnsafe(ref place)
                    - bits
                    + Units(ref Unsafe.Add(ref value, i), factors)
                ).StoreUnsafe(ref place);
            }
        }
        AddScalar(sums[i..], values[i..], factor);
    }

    /// <summary>Adds four updates with one load and store of the sums, which dominate the cost of adding one.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Add(
        Span<long> sums,
        ReadOnlySpan<float> values0,
        ReadOnlySpan<float> values1,
        ReadOnlySpan<float> values2,
        ReadOnlySpan<float> values3,
        ReadOnlySpan<double> factors
    )
    {
        var i = 0;
        if (Vector256.IsHardwareAccelerated)
        {
            ref var sum = ref MemoryMarshal.GetReference(sums);
            ref var v0 = ref MemoryMarshal.GetReference(values0);
            ref var v1 = ref MemoryMarshal.GetReference(values1);
            ref var v2 = ref MemoryMarshal.GetReference(values2);
            ref var v3 = ref MemoryMarshal.GetReference(values3);
            var f0 = Vector256.Create(factors[0]);
            var f1 = Vector256.Create(factors[1]);
            var f2 = Vector256.Create(factors[2]);
            var f3 = Vector256.Create(factors[3]);
            var bits = Vector256.Create(unchecked(4 * MagicBits));
            for (; i <= sums.Length - Vector256<long>.Count; i += Vector256<long>.Count)
            {
                ref var place = ref Unsafe.Add(ref sum, i);
                var a = Units(ref Unsafe.Add(ref v0, i), f0) + Units(ref Unsafe.Add(ref v1, i), f1);
                var b = Units(ref Unsafe.Add(ref v2, i), f2) + Units(ref Unsafe.Add(ref v3, i), f3);
                (Vector256.LoadUnsafe(ref place) - bits + (a + b)).StoreUnsafe(ref place);
            }
        }
        AddScalar(sums[i..], values0[i..], factors[0]);
        AddScalar(sums[i..], values1[i..], factors[1]);
        AddScalar(sums[i..], values2[i..], factors[2]);
        AddScalar(sums[i..], values3[i..], factors[3]);
    }

    /// <summary>The scalar reference that the other kernels must match.</summary>
    public static void AddScalar(Span<long> sums, ReadOnlySpan<float> values, double factor)
    {
        for (var i = 0; i < sums.Length; i++)
            sums[i] = unchecked(
                sums[i] + (BitConverter.DoubleToInt64Bits((values[i] * factor) + Magic) - MagicBits)
            );
    }

    /// <summary>Converts four values to fixed point, biased by the bits of <see cref="Magic"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<long> Units(ref float value, Vector256<double> factors) =>
        (
            (Vector256.WidenLower(Vector128.LoadUnsafe(ref value).ToVector256Unsafe()) * factors)
            + Vector256.Create(Magic)
        ).AsInt64();
}
