using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// Sorts 16 columns of a tile at once. A tile is row-major, rows × 16; a row is an update, a column a coordinate.
/// </summary>
/// <remarks>
/// Uses merge exchange (Batcher 1968; Knuth, volume 3, 5.2.2, algorithm M). Its comparisons are data-independent, so each is a vector min and
/// max. Floats are sorted as order-preserving integers, which gives a total order (−0 before +0, NaN beyond the infinities) that, unlike
/// floating-point min, is the same on every CPU.
/// </remarks>
internal static class ColumnSort
{
    /// <summary>Columns per tile. With 100 rows a tile takes 6.4 KB, a fifth of the L1 cache.</summary>
    public const int Columns = 16;

    private const int Half = Columns / 2;

    /// <summary>Loads 16 adjacent coordinates of every row into a tile.</summary>
    /// <param name="rows">Row-major; its stride is <paramref name="stride"/>.</param>
    /// <param name="stride">The distance between rows, in floats.</param>
    /// <param name="column">The first coordinate; at least 16 follow in a row.</param>
    /// <param name="tile">Rows × 16.</param>
    public static void Load(ReadOnlySpan<float> rows, int stride, int column, Span<int> tile)
    {
        var count = tile.Length / Columns;
        if (
            column < 0
            || column + Columns > stride
            || (long)count * stride > rows.Length
            || count * Columns != tile.Length
        )
            throw new ArgumentOutOfRangeException(
                nameof(column),
                $"The block of {count} rows at column {column} is out of range: the buffer has {rows.Length} floats, with {stride} floats per row."
            );
        ref var source = ref Unsafe.As<float, int>(ref MemoryMarshal.GetReference(rows));
        ref var target = ref MemoryMarshal.GetReference(tile);
        for (var row = 0; row < count; row++)
        {
            ref var from = ref Unsafe.Add(ref source, ((nint)row * stride) + column);
            ref var to = ref Unsafe.Add(ref target, row * Columns);
            ToSortableBits(Vector256.LoadUnsafe(ref from)).StoreUnsafe(ref to);
            ToSortableBits(Vector256.LoadUnsafe(ref from, Half)).StoreUnsafe(ref to, Half);
        }
    }

    /// <summary>Sorts every column, the smallest value first.</summary>
    public static void Sort(Span<int> tile)
    {
        var rows = tile.Length / Columns;
        ref var first = ref MemoryMarshal.GetReference(tile);
        var top = 1;
        while (top * 2 < rows)
            top *= 2;
        for (var p = rows < 2 ? 0 : top; p > 0; p /= 2)
        {
            var q = top;
            var remainder = 0;
            var distance = p;
            while (true)
            {
                // The algorithm's condition (i & p) == r holds for runs of p rows, 2p apart.
                for (var run = remainder; run < rows - distance; run += 2 * p)
                    Exchange(ref first, run, Math.Min(run + p, rows - distance), distance);
                if (q == p)
                    break;
                distance = q - p;
                q = q / 2;
                remainder = p;
            }
        }
    }

    /// <summary>Eight values of a row of a sorted tile: half 0 has columns 0 to 7, half 1 the others.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> Values(ReadOnlySpan<int> tile, int row, int half) =>
        ToSortableBits(Vector256.Create(tile.Slice((row * Columns) + (half * Half), Half)))
            .AsSingle();

    // Self-inverse: negative floats sort in the reverse order of their bits.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<int> ToSortableBits(Vector256<int> bits) =>
        bits ^ ((bits >> 31) & Vector256.Create(int.MaxValue));

    private static void Exchange(ref int first, int from, int to, int distance)
    {
        for (var row = from; row < to; row++)
        {
            ref var low = ref Unsafe.Add(ref first, row * Columns);
            ref var high = ref Unsafe.Add(ref low, distance * Columns);
            Exchange(ref low, ref high);
            Exchange(ref Unsafe.Add(ref low, Half), ref Unsafe.Add(ref high, Half));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Exchange(ref int low, ref int high)
    {
        var a = Vector256.LoadUnsafe(ref low);
        var b = Vector256.LoadUnsafe(ref high);
        Vector256.Min(a, b).StoreUnsafe(ref low);
        Vector256.Max(a, b).StoreUnsafe(ref high);
    }
}
