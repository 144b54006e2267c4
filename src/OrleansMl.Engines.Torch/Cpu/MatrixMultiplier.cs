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
    private readonly ulong[] _masks = new ulong[BlockRows];

    /// <summary>Adds left × right to a target with contiguous rows.</summary>
    public void AddProduct(in Matrix left, in Matrix right, in Matrix target)
    {
        if (Avx512F.IsSupported)
            AddProduct<Avx512Width, Vector512<float>>(left, right, target);
        else
            AddProduct<DefaultWidth, Vector<float>>(left, right, target);
    }

    /// <summary>Adds left × right to a target with contiguous rows, using vectors of a given width.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddProduct<TWidth, TVector>(in Matrix left, in Matrix right, in Matrix target)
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

                for (var column = 0; column < right.Columns; column += width)
                    Multiply<TWidth, TVector>(
                        block,
                        isSparse,
                        right.Block(k, column, Depth, width).CopyTo(_panel, width),
                        target.Block(row, column, BlockRows, width)
                    );
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Multiply<TWidth, TVector>(
        in Matrix block,
        bool isSparse,
        in Matrix panel,
        in Matrix target
    )
        where TWidth : struct, IVectorWidth<TVector>
        where TVector : struct
    {
        // The kernels write whole panels, or halves if dense. The rest goes through a scratch matrix, whose surplus columns are discarded.
        var width = ProductKernels<TWidth, TVector>.PanelWidth;
        var isWhole = panel.Columns == width || (!isSparse && panel.Columns == width / 2);
        var sums = isWhole ? target : new Matrix(_edge, block.Rows, width);
        if (!isWhole)
            VectorMath.Clear(_edge, block.Rows * width);

        if (isSparse)
            ProductKernels<TWidth, TVector>.Sparse(
                block,
                _masks.AsSpan(0, block.Rows),
                panel.Data,
                sums.Data,
                sums.RowStride
            );
        else
            ProductKernels<TWidth, TVector>.Dense(block, panel, sums.Data, sums.RowStride);

        if (!isWhole)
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
