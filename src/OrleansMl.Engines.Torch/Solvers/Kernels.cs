using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Engines.Torch.Solvers;

/// <summary>Vector kernels on doubles with a CPU-independent summation order: .NET provides 512-bit vectors on any hardware.</summary>
internal static class Kernels
{
    /// <summary>The doubles per vector. All lengths are multiples of this.</summary>
    public const int Lanes = 8;

    /// <summary>The rows of a matrix product that stay in registers together.</summary>
    private const int TileRows = 4;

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

    /// <summary>c += a·b, for matrices. The rows of c must be a multiple of four.</summary>
    /// <param name="rowStride">The distance between two rows of a.</param>
    /// <param name="columnStride">The distance between two columns of a.</param>
    /// <param name="width">The columns of b and c, which are stored row by row.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void AddProduct(
        ReadOnlySpan<double> a,
        int rowStride,
        int columnStride,
        ReadOnlySpan<double> b,
        Span<double> c,
        int width
    )
    {
        if (b.IsEmpty)
            return;

        var terms = b.Length / width;
        var tileLength = ((TileRows - 1) * rowStride) + ((terms - 1) * columnStride) + 1;
        var down = (nuint)rowStride;
        var across = (nuint)width;
        ref var right = ref MemoryMarshal.GetReference(b);
        for (var row = 0; row * width < c.Length; row += TileRows)
        {
            ref var left = ref MemoryMarshal.GetReference(a.Slice(row * rowStride, tileLength));
            ref var sums = ref MemoryMarshal.GetReference(c.Slice(row * width, TileRows * width));
            for (nuint column = 0; column < across; column += Lanes)
            {
                var first = Vector512.LoadUnsafe(ref sums, column);
                var second = Vector512.LoadUnsafe(ref sums, column + across);
                var third = Vector512.LoadUnsafe(ref sums, column + (2 * across));
                var fourth = Vector512.LoadUnsafe(ref sums, column + (3 * across));
                for (nuint term = 0; term < (nuint)terms; term++)
                {
                    var vector = Vector512.LoadUnsafe(ref right, (term * across) + column);
                    ref var factor = ref Unsafe.Add(ref left, term * (nuint)columnStride);
                    first += vector * factor;
                    second += vector * Unsafe.Add(ref factor, down);
                    third += vector * Unsafe.Add(ref factor, 2 * down);
                    fourth += vector * Unsafe.Add(ref factor, 3 * down);
                }
                first.StoreUnsafe(ref sums, column);
                second.StoreUnsafe(ref sums, column + across);
                third.StoreUnsafe(ref sums, column + (2 * across));
                fourth.StoreUnsafe(ref sums, column + (3 * across));
            }
        }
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
