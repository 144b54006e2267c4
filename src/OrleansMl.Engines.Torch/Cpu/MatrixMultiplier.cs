using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>
/// Multiplies matrices on one thread, in blocks that fit the caches. Where the left matrix is mostly zeros, the zeros are skipped.
/// That is common: ReLU, dropout and max pooling zero most gradients, and one-hot inputs have one value per row.
/// </summary>
internal sealed unsafe class MatrixMultiplier(Workspace workspace)
{
    /// <summary>The columns of a block of the left matrix: one bit each in a mask.</summary>
    private const int Depth = 64;

    private const int BlockRows = 288;
    private const int MaxPanelWidth = 64;

    /// <summary>The fraction of nonzero values below which the sparse kernel is faster.</summary>
    private const float SparseDensity = 0.4f;

    /// <summary>In shallower blocks, looking for zeros costs more than it saves.</summary>
    private const int MinSparseDepth = 16;

    private readonly float* _block = workspace.AllocateZeros(BlockRows * Depth);
    private readonly float* _panel = workspace.AllocateZeros(Depth * MaxPanelWidth);
    private readonly float* _edge = workspace.AllocateZeros(BlockRows * MaxPanelWidth);
    private readonly float* _zeros = workspace.AllocateZeros(MaxPanelWidth);
    private readonly ulong[] _masks = new ulong[BlockRows];

    private Matrix Zeros => Matrix.Repeat(_zeros, BlockRows, MaxPanelWidth);

    /// <summary>Adds left × right to a target with contiguous rows.</summary>
    public void AddProduct(in Matrix left, in Matrix right, in Matrix target) =>
        Multiply(left, right, target, target);

    /// <summary>Sets a target with contiguous rows to left × right, plus a bias in each row if it is not null.</summary>
    public void SetProduct(in Matrix left, in Matrix right, float* bias, in Matrix target) =>
        Multiply(left, right, Matrix.Repeat(bias, target.Rows, target.Columns), target);

    /// <summary>Sets the target to left × right + addend, using vectors of a given width. An addend without data counts as zeros.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Multiply<TWidth, TVector>(
        in Matrix left,
        in Matrix right,
        in Matrix addend,
        in Matrix target
    )
        where TWidth : struct, IVectorWidth<TVector>
        where TVector : struct
    {
        var width = ProductKernels<TWidth, TVector>.PanelWidth;
        for (var row = 0; row < left.Rows; row += BlockRows)
        {
            for (var k = 0; k < left.Columns; k += Depth)
            {
                var block = left.Block(row, k, BlockRows, Depth);
                if (block.ColumnStride != 1)
                    block = block.CopyTo(_block, Depth);
                var isSparse = block.Columns >= MinSparseDepth && MarkNonzeros(block);

                ref readonly var start = ref k == 0 ? ref addend : ref target;
                for (var column = 0; column < right.Columns; column += width)
                    MultiplyPanel<TWidth, TVector>(
                        block,
                        isSparse,
                        right.Block(k, column, Depth, width).CopyTo(_panel, width),
                        start.Data is null ? Zeros : start.Block(row, column, BlockRows, width),
                        target.Block(row, column, BlockRows, width)
                    );
            }
        }
    }

    private void Multiply(in Matrix left, in Matrix right, in Matrix addend, in Matrix target)
    {
        if (Avx512F.IsSupported)
            Multiply<Avx512Width, Vector512<float>>(left, right, addend, target);
        else
            Multiply<DefaultWidth, Vector<float>>(left, right, addend, target);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MultiplyPanel<TWidth, TVector>(
        in Matrix block,
        bool isSparse,
        in Matrix panel,
        in Matrix addend,
        in Matrix target
    )
        where TWidth : struct, IVectorWidth<TVector>
        where TVector : struct
    {
        // The kernels write whole halves of a panel. Other widths go through a scratch matrix, whose surplus columns are discarded.
        var width = ProductKernels<TWidth, TVector>.PanelWidth;
        var isWhole = panel.Columns % (width / 2) == 0;
        var (start, sums) = isWhole
            ? (addend, target)
            : (Zeros, new Matrix(_edge, block.Rows, width));
        if (isSparse)
            ProductKernels<TWidth, TVector>.Sparse(
                block,
                _masks.AsSpan(0, block.Rows),
                panel,
                start,
                sums
            );
        else
            ProductKernels<TWidth, TVector>.Dense(block, panel, start, sums);
        if (isWhole)
            return;

        if (addend.Data != target.Data)
            addend.Block(0, 0, block.Rows, panel.Columns).CopyTo(target.Data, target.RowStride);
        sums.Block(0, 0, block.Rows, panel.Columns).AddTo(target.Data, target.RowStride);
    }

    /// <summary>Sets a bit for each nonzero value of a block. Returns false, possibly before the end, if there are too many.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool MarkNonzeros(in Matrix block)
    {
        var columns = block.Columns;
        var allowed = (int)(SparseDensity * block.Rows * columns);
        for (var row = 0; row < block.Rows && allowed >= 0; row++)
        {
            var values = block[row];
            var zeros = 0UL;
            var k = 0;
            for (; k <= columns - Vector256<float>.Count; k += Vector256<float>.Count)
            {
                var isZero = Vector256.Equals(Vector256.Load(values + k), Vector256<float>.Zero);
                zeros |= (ulong)isZero.ExtractMostSignificantBits() << k;
            }
            for (; k < columns; k++)
                zeros |= (values[k] == 0 ? 1UL : 0UL) << k;

            _masks[row] = ~zeros & (ulong.MaxValue >> (Depth - columns));
            allowed -= BitOperations.PopCount(_masks[row]);
        }
        return allowed >= 0;
    }
}
