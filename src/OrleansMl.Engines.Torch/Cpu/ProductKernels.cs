using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>
/// The inner loops of <see cref="MatrixMultiplier"/>. Each multiplies a block of at most 64 columns by a panel of <see cref="PanelWidth"/>
/// columns, adds an addend and stores the result in the target, in whole halves of a panel.
/// Both sum in the same order, so the choice between them does not change the result.
/// </summary>
/// <typeparam name="TWidth">The vector operations.</typeparam>
/// <typeparam name="TVector">A vector of floats.</typeparam>
internal static unsafe class ProductKernels<TWidth, TVector>
    where TWidth : struct, IVectorWidth<TVector>
    where TVector : struct
{
    /// <summary>Six rows of two vectors, with their operands, fill the 16 registers of AVX2.</summary>
    private const int TileRows = 6;

    /// <summary>The columns of a panel: four vectors.</summary>
    public static int PanelWidth
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => 4 * TWidth.Count;
    }

    /// <summary>Multiplies every value of the block.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Dense(in Matrix block, in Matrix panel, in Matrix addend, in Matrix target)
    {
        for (var row = 0; row < block.Rows; row += TileRows)
        {
            for (var column = 0; column < panel.Columns; column += 2 * TWidth.Count)
                Tile(block, row, panel.Data + column, addend, target, column);
        }
    }

    /// <summary>Multiplies only the values of the block whose bits are set in their row's mask.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Sparse(
        in Matrix block,
        ReadOnlySpan<ulong> masks,
        in Matrix panel,
        in Matrix addend,
        in Matrix target
    )
    {
        var half = 2 * TWidth.Count;
        var isWide = panel.Columns > half;
        var lines = panel.Data;
        for (var row = 0; row < masks.Length; row++)
        {
            var values = block[row];
            TVector a = default;
            TVector b = default;
            TVector c = default;
            TVector d = default;
            for (var bits = masks[row]; bits != 0; bits &= bits - 1)
            {
                var k = (nint)ulong.TrailingZeroCount(bits);
                var x = TWidth.Broadcast(values[k]);
                var line = lines + (k * PanelWidth);
                a = TWidth.MultiplyAdd(x, TWidth.Load(line), a);
                b = TWidth.MultiplyAdd(x, TWidth.Load(line + TWidth.Count), b);
                if (!isWide)
                    continue;
                c = TWidth.MultiplyAdd(x, TWidth.Load(line + half), c);
                d = TWidth.MultiplyAdd(x, TWidth.Load(line + half + TWidth.Count), d);
            }

            var start = addend[row];
            var sums = target[row];
            StoreSums(a, b, start, sums);
            if (isWide)
                StoreSums(c, d, start + half, sums + half);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Tile(
        in Matrix block,
        int row,
        float* panel,
        in Matrix addend,
        in Matrix target,
        int column
    )
    {
        var rows = block.Rows - row;
        var stride = block.RowStride;
        var depth = (nint)block.Columns;
        var row0 = block[row];

        // The first row stands in for rows beyond the block, whose sums are discarded.
        var row1 = rows > 1 ? row0 + stride : row0;
        var row2 = rows > 2 ? row1 + stride : row0;
        var row3 = rows > 3 ? row2 + stride : row0;
        var row4 = rows > 4 ? row3 + stride : row0;
        var row5 = rows > 5 ? row4 + stride : row0;

        TVector c0a = default;
        TVector c0b = default;
        TVector c1a = default;
        TVector c1b = default;
        TVector c2a = default;
        TVector c2b = default;
        TVector c3a = default;
        TVector c3b = default;
        TVector c4a = default;
        TVector c4b = default;
        TVector c5a = default;
        TVector c5b = default;
        for (nint k = 0; k < depth; k++, panel += PanelWidth)
        {
            var first = TWidth.Load(panel);
            var second = TWidth.Load(panel + TWidth.Count);
            var x = TWidth.Broadcast(row0[k]);
            c0a = TWidth.MultiplyAdd(x, first, c0a);
            c0b = TWidth.MultiplyAdd(x, second, c0b);
            x = TWidth.Broadcast(row1[k]);
            c1a = TWidth.MultiplyAdd(x, first, c1a);
            c1b = TWidth.MultiplyAdd(x, second, c1b);
            x = TWidth.Broadcast(row2[k]);
            c2a = TWidth.MultiplyAdd(x, first, c2a);
            c2b = TWidth.MultiplyAdd(x, second, c2b);
            x = TWidth.Broadcast(row3[k]);
            c3a = TWidth.MultiplyAdd(x, first, c3a);
            c3b = TWidth.MultiplyAdd(x, second, c3b);
            x = TWidth.Broadcast(row4[k]);
            c4a = TWidth.MultiplyAdd(x, first, c4a);
            c4b = TWidth.MultiplyAdd(x, second, c4b);
            x = TWidth.Broadcast(row5[k]);
            c5a = TWidth.MultiplyAdd(x, first, c5a);
            c5b = TWidth.MultiplyAdd(x, second, c5b);
        }

        var start = addend[row] + column;
        var sums = target[row] + column;
        var startStride = addend.RowStride;
        var sumStride = target.RowStride;
        StoreSums(c0a, c0b, start, sums);
        if (rows > 1)
        {
            start += startStride;
            sums += sumStride;
            StoreSums(c1a, c1b, start, sums);
        }
        if (rows > 2)
        {
            start += startStride;
            sums += sumStride;
            StoreSums(c2a, c2b, start, sums);
        }
        if (rows > 3)
        {
            start += startStride;
            sums += sumStride;
            StoreSums(c3a, c3b, start, sums);
        }
        if (rows > 4)
        {
            start += startStride;
            sums += sumStride;
            StoreSums(c4a, c4b, start, sums);
        }
        if (rows > 5)
            StoreSums(c5a, c5b, start + startStride, sums + sumStride);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void StoreSums(TVector first, TVector second, float* addend, float* target)
    {
        TWidth.StoreSum(first, addend, target);
        TWidth.StoreSum(second, addend + TWidth.Count, target + TWidth.Count);
    }
}
