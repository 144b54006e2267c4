using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Vector kernels on doubles with a CPU-independent summation order: .NET provides 512-bit vectors on any hardware.</summary>
internal static class Kernels
{
    /// <summary>The doubles per vector. All lengths are multiples of this.</summary>
    public const int Lanes = 8;

    /// <summary>Rounds a length up to a multiple of <see cref="Lanes"/>.</summary>
    public static int WholeVectors(int length) => (length + Lanes - 1) / Lanes * Lanes;

    /// <summary>Σ x·y.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double Dot(ReadOnlySpan<double> x, ReadOnlySpan<double> y)
    {
        ref var left = ref MemoryMarshal.GetReference(x);
        ref var right = ref MemoryMarshal.GetReference(y[..x.Length]);
        var sum = Vector512<double>.Zero;
        for (nuint i = 0; i < (nuint)x.Length; i += Lanes)
            sum += Vector512.LoadUnsafe(ref left, i) * Vector512.LoadUnsafe(ref right, i);
        return Vector512.Sum(sum);
    }

    /// <summary>y += factor·x.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Add(double factor, ReadOnlySpan<double> x, Span<double> y)
    {
        ref var from = ref MemoryMarshal.GetReference(x);
        ref var to = ref MemoryMarshal.GetReference(y[..x.Length]);
        var factors = Vector512.Create(factor);
        for (nuint i = 0; i < (nuint)x.Length; i += Lanes)
            (
                Vector512.LoadUnsafe(ref to, i) + (Vector512.LoadUnsafe(ref from, i) * factors)
            ).StoreUnsafe(ref to, i);
    }
}
