using System.Runtime.InteropServices;

namespace OrleansMl.Learners.Detection;

/// <summary>Stores arrays of numbers whose length the reader knows, in the byte order of the (little-endian) machine.</summary>
internal static class StateFormat
{
    public static void WriteAll<T>(this BinaryWriter writer, ReadOnlySpan<T> values)
        where T : unmanaged => writer.Write(MemoryMarshal.AsBytes(values));

    public static void ReadAll<T>(this BinaryReader reader, Span<T> values)
        where T : unmanaged => reader.ReadExactly(MemoryMarshal.AsBytes(values));

    /// <summary>Reads a count or an index of one byte.</summary>
    public static int ReadAtMost(this BinaryReader reader, int limit)
    {
        var value = reader.ReadByte();
        return value <= limit
            ? value
            : throw new InvalidDataException("The state of the anomaly detector is corrupt.");
    }
}
