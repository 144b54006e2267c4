using System.IO.Hashing;
using System.Runtime.InteropServices;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Represents a cell of any type as one number, so that the checks treat all columns alike.</summary>
internal static class CellCodes
{
    /// <summary>Returns the cell's numeric value, the hash of a string, image or vector, or NaN if it is missing.</summary>
    public static double Read(ColumnBatch column, int row, int rows)
    {
        if (column.Missing?[row] ?? false)
            return double.NaN;

        return column switch
        {
            { Numbers: { } numbers } => double.IsFinite(numbers[row]) ? numbers[row] : double.NaN,
            { Integers: { } integers } => integers[row],
            { Booleans: { } flags } => flags[row] ? 1 : 0,
            { Texts: { } texts } => texts[row] is { } text ? HashOf(text.AsSpan()) : double.NaN,
            { Tensors: { } tensors } => tensors[row] is { } cell
                ? HashOf<byte>(cell.ToBytes())
                : double.NaN,
            { Pixels: { } pixels } => HashOf(Slice(pixels, row, rows)),
            _ => HashOf(Slice(column.Vectors!, row, rows)),
        };
    }

    /// <summary>Extends a row's hash by one cell.</summary>
    public static ulong Combine(ulong hash, double cell) =>
        Mix(hash ^ BitConverter.DoubleToUInt64Bits(cell));

    public static ulong Mix(ulong bits) => new SplitMix64(bits).Next();

    private static ReadOnlySpan<T> Slice<T>(T[] values, int row, int rows) =>
        values.AsSpan(row * (values.Length / rows), values.Length / rows);

    // A double holds 53 bits exactly.
    private static double HashOf<T>(ReadOnlySpan<T> values)
        where T : struct => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(values)) >> 11;
}
