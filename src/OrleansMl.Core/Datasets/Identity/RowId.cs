using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Identity;

/// <summary>
/// Identifies a row across dataset versions by a hash of its key values. The values are hashed as text, so an ID survives a column's
/// change from integers to numbers. IDs are stored with manual labels: the encoding must never change.
/// </summary>
/// <param name="Value">The hash.</param>
public readonly record struct RowId(long Value)
{
    private const int HexDigits = 16;

    /// <summary>Returns the ID for key values, as <see cref="TextOf"/> writes them and in the order of the key's columns.</summary>
    public static RowId Of(IReadOnlyList<string?> keyValues)
    {
        var buffer = new ArrayBufferWriter<byte>();
        foreach (var value in keyValues)
            Append(buffer, value);

        return Hash(buffer);
    }

    /// <summary>Returns the IDs of a batch of rows.</summary>
    /// <param name="key">The key's columns.</param>
    /// <param name="values">Their values, in the same order.</param>
    /// <param name="rows">The number of rows.</param>
    public static RowId[] Of(
        IReadOnlyList<DatasetColumn> key,
        IReadOnlyList<ColumnBatch> values,
        int rows
    )
    {
        var ids = new RowId[rows];
        var buffer = new ArrayBufferWriter<byte>();
        for (var row = 0; row < rows; row++)
        {
            buffer.ResetWrittenCount();
            for (var i = 0; i < key.Count; i++)
            {
                if (values[i].Pixels is { } pixels)
                    buffer.Write(Slice(pixels, key[i], row));
                else if (values[i].Vectors is { } vectors)
                    buffer.Write(MemoryMarshal.AsBytes(Slice(vectors, key[i], row)));
                else
                    Append(buffer, TextOf(key[i], values[i], row));
            }
            ids[row] = Hash(buffer);
        }
        return ids;
    }

    /// <summary>Returns a single value as text: null if it is missing, and <c>true</c> or <c>false</c> for any spelling of a boolean.</summary>
    public static string? TextOf(DatasetColumn column, ColumnBatch values, int row)
    {
        if (values.Numbers is not { } numbers)
            return CategoryText.Of(column.Kind is ColumnKind.Boolean ? null : column, values, row);

        var number = numbers[row];
        if (double.IsNaN(number))
            return null;

        return double.IsInteger(number) && Math.Abs(number) <= 1L << 53
            ? ((long)number).ToString(CultureInfo.InvariantCulture)
            : number.ToString("R", CultureInfo.InvariantCulture);
    }

    /// <summary>Parses 16 hexadecimal digits.</summary>
    public static bool TryParse(string? text, out RowId id)
    {
        var isValid = long.TryParse(
            text,
            NumberStyles.AllowHexSpecifier,
            CultureInfo.InvariantCulture,
            out var value
        );
        id = new RowId(value);
        return isValid && text!.Length == HexDigits;
    }

    /// <summary>Writes the ID as 16 hexadecimal digits.</summary>
    public override string ToString() => Value.ToString("x16", CultureInfo.InvariantCulture);

    private static ReadOnlySpan<T> Slice<T>(T[] elements, DatasetColumn column, int row)
    {
        var width = column.Shape.Aggregate(1, (product, length) => product * length);
        return elements.AsSpan(row * width, width);
    }

    // The length before each value distinguishes ("ab", "c") from ("a", "bc").
    private static void Append(ArrayBufferWriter<byte> buffer, string? value)
    {
        var space = buffer.GetSpan(sizeof(int) + Encoding.UTF8.GetMaxByteCount(value?.Length ?? 0));
        var length = Encoding.UTF8.GetBytes(value, space[sizeof(int)..]);
        BinaryPrimitives.WriteInt32LittleEndian(space, value is null ? -1 : length);
        buffer.Advance(sizeof(int) + length);
    }

    private static RowId Hash(ArrayBufferWriter<byte> buffer) =>
        new(unchecked((long)XxHash3.HashToUInt64(buffer.WrittenSpan)));
}
