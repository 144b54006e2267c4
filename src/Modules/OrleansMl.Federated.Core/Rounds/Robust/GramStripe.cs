using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// Computes all pairwise dot products over one stripe of coordinates on one thread. Works in slices of 512 coordinates, held in cache as
/// doubles for all updates.
/// </summary>
internal sealed class GramStripe
{
    /// <summary>Coordinates worked on at a time.</summary>
    public const int Slice = 512;

    /// <summary>Bytes read from the updates at a time: 4,096 coordinates of 100 updates.</summary>
    private const int WindowBytes = 2 << 20;
    private const int LargestWindow = 32 * Slice;

    private const int Rows = 4;
    private const int Columns = 3;

    /// <summary>Updates per block, sized so that the two blocks being multiplied stay in cache.</summary>
    private const int Block = 24;

    private readonly int _count;
    private readonly Scratch _scratch;

    private GramStripe(int count, Scratch scratch)
    {
        _count = count;
        _scratch = scratch;
        Products = new double[Pairs(count)];
        Fingerprints = new Fingerprint[count];
    }

    /// <summary>The product of updates i and j ≤ i is at <c>Pairs(i) + j</c>.</summary>
    public double[] Products { get; }

    /// <summary>Each update's fingerprint over this stripe.</summary>
    public Fingerprint[] Fingerprints { get; }

    /// <summary>Counts unordered pairs, including self-pairs.</summary>
    public static long Pairs(int count) => (long)count * (count + 1) / 2;

    /// <param name="begin">The stripe's first coordinate.</param>
    /// <param name="end">The stripe's exclusive end.</param>
    /// <param name="scratch">Scratch memory for this call's exclusive use.</param>
    public static GramStripe Of(
        IUpdateWindows updates,
        long begin,
        long end,
        Scratch scratch,
        CancellationToken cancellationToken
    )
    {
        var stripe = new GramStripe(updates.Count, scratch);
        var values = scratch.Values;
        var window = scratch.Window;
        for (; begin < end; begin += window)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var length = (int)Math.Min(window, end - begin);
            for (var update = 0; update < updates.Count; update++)
            {
                var row = values.AsSpan(update * window, window);
                updates.Read(update, begin, row[..length]);
                row[length..].Clear();
                stripe.Fingerprints[update].Add(row);
            }
            for (var slice = 0; slice < length; slice += Slice)
                stripe.Add(slice);
        }
        return stripe;
    }

    private void Add(int slice)
    {
        for (var update = 0; update < _count; update++)
            Widen(
                _scratch.Values.AsSpan((update * _scratch.Window) + slice, Slice),
                _scratch.Panel.AsSpan(update * Slice, Slice)
            );
        for (var row = 0; row < _count; row += Block)
        for (var column = 0; column <= row; column += Block)
            Multiply(row, column);
    }

    private static void Widen(ReadOnlySpan<float> from, Span<double> to)
    {
        for (var i = 0; i < Slice; i += Vector256<float>.Count)
        {
            var (low, high) = Vector256.Widen(Vector256.Create(from[i..]));
            low.CopyTo(to[i..]);
            high.CopyTo(to[(i + Vector256<double>.Count)..]);
        }
    }

    /// <summary>Adds the current slice's contribution to the products of two blocks of updates.</summary>
    private void Multiply(int row, int column)
    {
        Span<double> sums = stackalloc double[Rows * Columns];
        var lastRow = Math.Min(row + Block, _count);
        for (var i = row; i < lastRow; i += Rows)
        for (var j = column; j < column + Block && j < Math.Min(i + Rows, _count); j += Columns)
        {
            Multiply(ref _scratch.Panel[i * Slice], ref _scratch.Panel[j * Slice], sums);
            for (var r = i; r < Math.Min(i + Rows, _count); r++)
            {
                var products = Products.AsSpan((int)Pairs(r), r + 1);
                for (var c = j; c < Math.Min(j + Columns, r + 1); c++)
                    products[c] += sums[((r - i) * Columns) + c - j];
            }
        }
    }

    /// <summary>Multiplies four updates by three over a slice. The twelve accumulators fit in the CPU's registers.</summary>
    private static void Multiply(ref double a, ref double b, Span<double> sums)
    {
        Vector256<double> s00 = default,
            s01 = default,
            s02 = default,
            s10 = default,
            s11 = default,
            s12 = default,
            s20 = default,
            s21 = default,
            s22 = default,
            s30 = default,
            s31 = default,
            s32 = default;
        for (nuint k = 0; k < Slice; k += (nuint)Vector256<double>.Count)
        {
            var x = Vector256.LoadUnsafe(ref b, k);
            var y = Vector256.LoadUnsafe(ref b, k + Slice);
            var z = Vector256.LoadUnsafe(ref b, k + (2 * Slice));
            var row = Vector256.LoadUnsafe(ref a, k);
            s00 = AddProduct(s00, row, x);
            s01 = AddProduct(s01, row, y);
            s02 = AddProduct(s02, row, z);
            row = Vector256.LoadUnsafe(ref a, k + Slice);
            s10 = AddProduct(s10, row, x);
            s11 = AddProduct(s11, row, y);
            s12 = AddProduct(s12, row, z);
            row = Vector256.LoadUnsafe(ref a, k + (2 * Slice));
            s20 = AddProduct(s20, row, x);
            s21 = AddProduct(s21, row, y);
            s22 = AddProduct(s22, row, z);
            row = Vector256.LoadUnsafe(ref a, k + (3 * Slice));
            s30 = AddProduct(s30, row, x);
            s31 = AddProduct(s31, row, y);
            s32 = AddProduct(s32, row, z);
        }
        Store(s00, s01, s02, sums);
        Store(s10, s11, s12, sums[Columns..]);
        Store(s20, s21, s22, sums[(2 * Columns)..]);
        Store(s30, s31, s32, sums[(3 * Columns)..]);
    }

    // With or without a fused instruction the bits are the same: a product of two 32-bit floats is exact in 64 bits.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<double> AddProduct(
        Vector256<double> sum,
        Vector256<double> a,
        Vector256<double> b
    ) => Vector256.MultiplyAddEstimate(a, b, sum);

    private static void Store(
        Vector256<double> first,
        Vector256<double> second,
        Vector256<double> third,
        Span<double> sums
    )
    {
        sums[0] = Sum(first);
        sums[1] = Sum(second);
        sums[2] = Sum(third);
    }

    // Explicit because the summation order of Vector256.Sum depends on the CPU.
    private static double Sum(Vector256<double> lanes)
    {
        var pairs = lanes.GetLower() + lanes.GetUpper();
        return pairs[0] + pairs[1];
    }

    /// <summary>Per-thread memory, reused across stripes.</summary>
    public sealed class Scratch
    {
        /// <param name="count">The number of updates.</param>
        /// <param name="length">Coordinates of the longest stripe.</param>
        public Scratch(int count, long length)
        {
            var fitting = WindowBytes / sizeof(float) / count / Slice * Slice;
            var needed = (length + Slice - 1) / Slice * Slice;
            Window = (int)Math.Min(needed, Math.Clamp(fitting, Slice, LargestWindow));
            Values = new float[(long)Window * count];
            // Padded so that full row and column groups can be read; results for the padding are never stored.
            Panel = new double[(long)(count + Rows) * Slice];
        }

        /// <summary>Coordinates read at a time.</summary>
        public int Window { get; }

        /// <summary>Updates × <see cref="Window"/>.</summary>
        public float[] Values { get; }

        /// <summary>Updates × <see cref="Slice"/>.</summary>
        public double[] Panel { get; }
    }
}
