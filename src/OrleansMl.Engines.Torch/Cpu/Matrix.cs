using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>A view of floats in native memory as a matrix. Either its rows or its columns are contiguous.</summary>
internal readonly unsafe struct Matrix
{
    private const int Tile = 8;

    /// <summary>Views contiguous rows that follow each other without gaps.</summary>
    public Matrix(float* data, int rows, int columns)
        : this(data, rows, columns, columns, 1) { }

    private Matrix(float* data, int rows, int columns, nint rowStride, nint columnStride)
    {
        Data = data;
        Rows = rows;
        Columns = columns;
        RowStride = rowStride;
        ColumnStride = columnStride;
    }

    public float* Data { get; }

    public int Rows { get; }

    public int Columns { get; }

    /// <summary>The distance between two rows, in floats.</summary>
    public nint RowStride { get; }

    /// <summary>The distance between two columns, in floats.</summary>
    public nint ColumnStride { get; }

    /// <summary>The same memory with rows and columns exchanged.</summary>
    public Matrix Transposed => new(Data, Columns, Rows, ColumnStride, RowStride);

    /// <summary>All values in memory order, for a matrix without gaps.</summary>
    public FloatBuffer Buffer => new(Data, Rows * Columns);

    /// <summary>Returns the address of a row's first value.</summary>
    public float* this[int row] => Data + (row * RowStride);

    /// <summary>Views one row of values as every row of a matrix.</summary>
    public static Matrix Repeat(float* values, int rows, int columns) =>
        new(values, rows, columns, 0, 1);

    /// <summary>Returns a block of at most the given size; it ends where the matrix ends.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Matrix Block(int row, int column, int rows, int columns) =>
        new(
            this[row] + (column * ColumnStride),
            Math.Min(rows, Rows - row),
            Math.Min(columns, Columns - column),
            RowStride,
            ColumnStride
        );

    /// <summary>Copies the values to contiguous rows that start <paramref name="stride"/> floats apart, and returns the copy.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public Matrix CopyTo(float* target, nint stride)
    {
        if (ColumnStride == 1)
        {
            for (var row = 0; row < Rows; row++)
                VectorMath.Copy(this[row], target + (row * stride), Columns);
        }
        else
        {
            CopyColumnsTo(target, stride);
        }
        return new Matrix(target, Rows, Columns, stride, 1);
    }

    /// <summary>Adds each row to the same row of a matrix. Both must have contiguous rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddTo(float* target, nint stride)
    {
        for (var row = 0; row < Rows; row++)
            VectorMath.Add(this[row], target + (row * stride), Columns);
    }

    /// <summary>Sets every row to the given values, or to zeros if there are none. The rows must be contiguous.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Fill(float* values)
    {
        for (var row = 0; row < Rows; row++)
        {
            if (values is null)
                VectorMath.Clear(this[row], Columns);
            else
                VectorMath.Copy(values, this[row], Columns);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void CopyColumnsTo(float* target, nint stride)
    {
        var tiledRows = Avx.IsSupported ? Rows / Tile * Tile : 0;
        var tiledColumns = Columns / Tile * Tile;
        for (var column = 0; column < tiledColumns; column += Tile)
        {
            var source = Data + (column * ColumnStride);
            for (var row = 0; row < tiledRows; row += Tile)
                Transpose(source + row, ColumnStride, target + (row * stride) + column, stride);
        }

        for (var column = 0; column < Columns; column++)
        {
            var source = Data + (column * ColumnStride);
            for (var row = column < tiledColumns ? tiledRows : 0; row < Rows; row++)
                target[(row * stride) + column] = source[row];
        }
    }

    /// <summary>Transposes 8×8 values, as two halves of four target rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Transpose(float* source, nint sourceStride, float* target, nint stride)
    {
        for (var half = 0; half < 2; half++, source += 4, target += 4 * stride)
        {
            var far = source + (4 * sourceStride);
            var a = Join(source, far);
            var b = Join(source + sourceStride, far + sourceStride);
            var c = Join(source + (2 * sourceStride), far + (2 * sourceStride));
            var d = Join(source + (3 * sourceStride), far + (3 * sourceStride));

            var lowAb = Avx.UnpackLow(a, b);
            var highAb = Avx.UnpackHigh(a, b);
            var lowCd = Avx.UnpackLow(c, d);
            var highCd = Avx.UnpackHigh(c, d);
            Avx.Shuffle(lowAb, lowCd, 0x44).Store(target);
            Avx.Shuffle(lowAb, lowCd, 0xEE).Store(target + stride);
            Avx.Shuffle(highAb, highCd, 0x44).Store(target + (2 * stride));
            Avx.Shuffle(highAb, highCd, 0xEE).Store(target + (3 * stride));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Join(float* lower, float* upper) =>
        Vector256.Create(Vector128.Load(lower), Vector128.Load(upper));
}
