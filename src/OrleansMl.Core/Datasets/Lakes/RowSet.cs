namespace OrleansMl.Core.Datasets.Lakes;

/// <summary>A set of zero-based row positions, as a bitmap.</summary>
public sealed record RowSet(ReadOnlyMemory<byte> Bits)
{
    private const int RowsPerByte = 8;

    public bool Contains(long row) =>
        row / RowsPerByte < Bits.Length && (Bits.Span[(int)(row / RowsPerByte)] & MaskOf(row)) != 0;

    private static byte MaskOf(long row) => (byte)(1 << (int)(row % RowsPerByte));

    internal static void Add(List<byte> bits, long row)
    {
        while (bits.Count <= row / RowsPerByte)
            bits.Add(0);
        bits[(int)(row / RowsPerByte)] |= MaskOf(row);
    }
}
