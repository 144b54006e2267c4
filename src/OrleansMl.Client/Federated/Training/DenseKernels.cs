using System.Numerics;
using System.Numerics.Tensors;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using static System.FormattableString;

namespace OrleansMl.Client.Federated.Training;

/// <summary>
/// Single-threaded multiplication of row-major matrices. The work is tiled to fit the CPU's registers: six vector loads feed eight multiply-adds.
/// Rounding depends on the CPU's vector instructions, so results may differ between machines in the last bits.
/// </summary>
internal static class DenseKernels
{
    // Rows per block, which stays in the core's nearest caches while the other matrix is streamed.
    private const int Depth = 16;

    // Columns per block: 16 KiB with the depth above.
    private const int Width = 256;

    /// <summary>Computes the dot product of every row of one matrix with every row of another: into[e, o] = Σᵢ left[e, i] · right[o, i].</summary>
    /// <param name="left">The left matrix, with the shape [lefts, <paramref name="length"/>].</param>
    /// <param name="right">The right matrix, with the shape [rights, <paramref name="length"/>].</param>
    /// <param name="length">The number of columns in each matrix.</param>
    /// <param name="into">The matrix to overwrite with the result, with the shape [lefts, rights].</param>
    public static void Multiply(
        ReadOnlySpan<float> left,
        ReadOnlySpan<float> right,
        int length,
        Span<float> into
    )
    {
        var lefts = left.Length / length;
        var rights = right.Length / length;
        Check(into.Length, lefts * rights);
        for (var block = 0; block < lefts; block += Depth)
        {
            var end = Math.Min(block + Depth, lefts);
            for (var o = 0; o < rights; o += 4)
            {
                var e = block;
                if (o + 4 <= rights)
                {
                    for (; e + 2 <= end; e += 2)
                        MultiplyTile(
                            ref Ref(left, e * length),
                            ref Ref(right, o * length),
                            (nuint)length,
                            ref into[(e * rights) + o],
                            ref into[((e + 1) * rights) + o]
                        );
                }
                for (; e < end; e++)
                for (var other = o; other < Math.Min(o + 4, rights); other++)
                    into[(e * rights) + other] = TensorPrimitives.Dot(
                        left.Slice(e * length, length),
                        right.Slice(other * length, length)
                    );
            }
        }
    }

    /// <summary>Adds a weighted sum of the input rows to each output row: into[r, i] += Σₖ factor(r, k) · rows[k, i].</summary>
    /// <param name="factors">The factors, of which factor(r, k) is stored at index r · <paramref name="rowStep"/> + k · <paramref name="depthStep"/>.</param>
    /// <param name="rowStep">The stride of r in <paramref name="factors"/>.</param>
    /// <param name="depthStep">The stride of k in <paramref name="factors"/>.</param>
    /// <param name="rows">The input rows, with the shape [depth, <paramref name="length"/>].</param>
    /// <param name="length">The number of columns in each matrix.</param>
    /// <param name="into">The output rows, with the shape [rows, <paramref name="length"/>].</param>
    public static void Accumulate(
        ReadOnlySpan<float> factors,
        int rowStep,
        int depthStep,
        ReadOnlySpan<float> rows,
        int length,
        Span<float> into
    )
    {
        var depth = rows.Length / length;
        var count = into.Length / length;
        Check(factors.Length, count * depth);
        for (var k = 0; k < depth; k += Depth)
        for (var column = 0; column < length; column += Width)
        {
            var deep = Math.Min(Depth, depth - k);
            var wide = Math.Min(Width, length - column);
            for (var row = 0; row < count; row += 2)
            {
                ref var factor = ref Ref(factors, (row * rowStep) + (k * depthStep));
                ref var from = ref Ref(rows, (k * length) + column);
                ref var to = ref into[(row * length) + column];
                var i = 0;
                if (row + 2 <= count)
                {
                    for (; i + (4 * Vector<float>.Count) <= wide; i += 4 * Vector<float>.Count)
                        AccumulateTile(
                            ref factor,
                            rowStep,
                            depthStep,
                            ref Unsafe.Add(ref from, i),
                            deep,
                            ref Unsafe.Add(ref to, i),
                            length
                        );
                }
                for (var each = row; each < Math.Min(row + 2, count); each++)
                    AccumulateRow(
                        ref Ref(factors, (each * rowStep) + (k * depthStep)),
                        depthStep,
                        ref Unsafe.Add(ref from, i),
                        deep,
                        ref into[(each * length) + column],
                        i,
                        wide,
                        length
                    );
            }
        }
    }

    /// <summary>Computes one tile: the dot products of two left rows with four right rows.</summary>
    private static void MultiplyTile(
        ref float left,
        ref float right,
        nuint length,
        ref float first,
        ref float second
    )
    {
        Vector<float> a0 = default,
            a1 = default,
            a2 = default,
            a3 = default,
            b0 = default,
            b1 = default,
            b2 = default,
            b3 = default;
        var size = (nuint)Vector<float>.Count;
        nuint i = 0;
        for (; i + size <= length; i += size)
        {
            var a = Vector.LoadUnsafe(ref left, i);
            var b = Vector.LoadUnsafe(ref left, i + length);
            var row = Vector.LoadUnsafe(ref right, i);
            a0 = Vector.MultiplyAddEstimate(a, row, a0);
            b0 = Vector.MultiplyAddEstimate(b, row, b0);
            row = Vector.LoadUnsafe(ref right, i + length);
            a1 = Vector.MultiplyAddEstimate(a, row, a1);
            b1 = Vector.MultiplyAddEstimate(b, row, b1);
            row = Vector.LoadUnsafe(ref right, i + (2 * length));
            a2 = Vector.MultiplyAddEstimate(a, row, a2);
            b2 = Vector.MultiplyAddEstimate(b, row, b2);
            row = Vector.LoadUnsafe(ref right, i + (3 * length));
            a3 = Vector.MultiplyAddEstimate(a, row, a3);
            b3 = Vector.MultiplyAddEstimate(b, row, b3);
        }
        Write(ref first, Vector.Sum(a0), Vector.Sum(a1), Vector.Sum(a2), Vector.Sum(a3));
        Write(ref second, Vector.Sum(b0), Vector.Sum(b1), Vector.Sum(b2), Vector.Sum(b3));
        for (; i < length; i++)
        for (nuint o = 0; o < 4; o++)
        {
            var value = Unsafe.Add(ref right, i + (o * length));
            Unsafe.Add(ref first, o) += Unsafe.Add(ref left, i) * value;
            Unsafe.Add(ref second, o) += Unsafe.Add(ref left, i + length) * value;
        }
    }

    /// <summary>Computes one tile of the output, two rows high and four SIMD vectors wide.</summary>
    private static void AccumulateTile(
        ref float factors,
        int rowStep,
        int depthStep,
        ref float rows,
        int depth,
        ref float into,
        int length
    )
    {
        var size = (nuint)Vector<float>.Count;
        ref var second = ref Unsafe.Add(ref into, length);
        var a0 = Vector.LoadUnsafe(ref into);
        var a1 = Vector.LoadUnsafe(ref into, size);
        var a2 = Vector.LoadUnsafe(ref into, 2 * size);
        var a3 = Vector.LoadUnsafe(ref into, 3 * size);
        var b0 = Vector.LoadUnsafe(ref second);
        var b1 = Vector.LoadUnsafe(ref second, size);
        var b2 = Vector.LoadUnsafe(ref second, 2 * size);
        var b3 = Vector.LoadUnsafe(ref second, 3 * size);
        nuint factor = 0,
            place = 0;
        for (var k = 0; k < depth; k++)
        {
            var a = new Vector<float>(Unsafe.Add(ref factors, factor));
            var b = new Vector<float>(Unsafe.Add(ref factors, factor + (nuint)rowStep));
            var row = Vector.LoadUnsafe(ref rows, place);
            a0 = Vector.MultiplyAddEstimate(a, row, a0);
            b0 = Vector.MultiplyAddEstimate(b, row, b0);
            row = Vector.LoadUnsafe(ref rows, place + size);
            a1 = Vector.MultiplyAddEstimate(a, row, a1);
            b1 = Vector.MultiplyAddEstimate(b, row, b1);
            row = Vector.LoadUnsafe(ref rows, place + (2 * size));
            a2 = Vector.MultiplyAddEstimate(a, row, a2);
            b2 = Vector.MultiplyAddEstimate(b, row, b2);
            row = Vector.LoadUnsafe(ref rows, place + (3 * size));
            a3 = Vector.MultiplyAddEstimate(a, row, a3);
            b3 = Vector.MultiplyAddEstimate(b, row, b3);
            factor += (nuint)depthStep;
            place += (nuint)length;
        }
        a0.StoreUnsafe(ref into);
        a1.StoreUnsafe(ref into, size);
        a2.StoreUnsafe(ref into, 2 * size);
        a3.StoreUnsafe(ref into, 3 * size);
        b0.StoreUnsafe(ref second);
        b1.StoreUnsafe(ref second, size);
        b2.StoreUnsafe(ref second, 2 * size);
        b3.StoreUnsafe(ref second, 3 * size);
    }

    /// <summary>
    /// Computes the part of an output row that the tiles do not cover. The tiles leave out each row's last columns, and the whole last row
    /// if the number of rows is odd.
    /// </summary>
    private static void AccumulateRow(
        ref float factors,
        int depthStep,
        ref float rows,
        int depth,
        ref float into,
        int from,
        int to,
        int length
    )
    {
        var i = from;
        for (; i + Vector<float>.Count <= to; i += Vector<float>.Count)
        {
            ref var place = ref Unsafe.Add(ref into, i);
            var sum = Vector.LoadUnsafe(ref place);
            for (var k = 0; k < depth; k++)
                sum = Vector.MultiplyAddEstimate(
                    new Vector<float>(Unsafe.Add(ref factors, k * depthStep)),
                    Vector.LoadUnsafe(ref Unsafe.Add(ref rows, (k * length) + i - from)),
                    sum
                );
            sum.StoreUnsafe(ref place);
        }
        for (; i < to; i++)
        for (var k = 0; k < depth; k++)
            Unsafe.Add(ref into, i) +=
                Unsafe.Add(ref factors, k * depthStep)
                * Unsafe.Add(ref rows, (k * length) + i - from);
    }

    private static ref float Ref(ReadOnlySpan<float> values, int place) =>
        ref Unsafe.Add(ref MemoryMarshal.GetReference(values), place);

    private static void Write(ref float into, float a, float b, float c, float d)
    {
        into = a;
        Unsafe.Add(ref into, 1) = b;
        Unsafe.Add(ref into, 2) = c;
        Unsafe.Add(ref into, 3) = d;
    }

    private static void Check(int values, int expected)
    {
        if (values != expected)
            throw new ArgumentException(
                Invariant($"Expected a matrix of {expected} values, got {values}."),
                nameof(values)
            );
    }
}
