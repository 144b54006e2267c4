using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>
/// The inner loops of <see cref="MatrixMultiplier"/>. Each multiplies a block of at most 64 columns by a panel of <see cref="PanelWidth"/>
/// columns and adds the result to the target. Both sum in the same order, so the choice between them does not change the result.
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

    /// <summary>Multiplies every value of the block. It may write to all <see cref="PanelWidth"/> columns of the target.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Dense(in Matrix block, in Matrix panel, float* target, nint targetStride)
    {
        for (var row = 0; row < block.Rows; row += TileRows)
        {
            for (var column = 0; column < panel.Columns; column += 2 * TWidth.Count)
                Tile(
                    block[row],
                    block.RowStride,
                    block.Rows - row,
                    block.Columns,
                    panel.Data + column,
                    target + (row * targetStride) + column,
                    targetStride
                );
        }
    }

    /// <summary>Multiplies only the values of the block whose bits are set in their row's mask.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Sparse(
        in Matrix block,
        ReadOnlySpan<ulong> masks,
        float* panel,
        float* target,
        nint targetStride
    )
    {
        for (var row = 0; row < masks.Length; row++, target += targetStride)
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
                var line = panel + (k * PanelWidth);
                a = TWidth.MultiplyAdd(x, TWidth.Load(line), a);
                b = TWidth.MultiplyAdd(x, TWidth.Load(line + TWidth.Count), b);
                c = TWidth.MultiplyAdd(x, TWidth.Load(line + (2 * TWidth.Count)), c);
                d = TWidth.MultiplyAdd(x, TWidth.Load(line + (3 * TWidth.Count)), d);
            }
            AddTo(target, a, b);
            AddTo(target + (2 * TWidth.Count), c, d);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Tile(
        float* row0,
        nint stride,
        int rows,
        nint depth,
        float* panel,
        float* target,
        nint targetStride
    )
    {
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

        AddTo(target, c0a, c0b);
        if (rows > 1)
            AddTo(target + targetStride, c1a, c1b);
        if (rows > 2)
            AddTo(target + (2 * targetStride), c2a, c2b);
        if (rows > 3)
            AddTo(target + (3 * targetStride), c3a, c3b);
        if (rows > 4)
            AddTo(target + (4 * targetStride), c4a, c4b);
        if (rows > 5)
            AddTo(target + (5 * targetStride), c5a, c5b);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void AddTo(float* target, TVector first, TVector second)
    {
        TWidth.AddTo(target, first);
        TWidth.AddTo(target + TWidth.Count, second);
    }
}
