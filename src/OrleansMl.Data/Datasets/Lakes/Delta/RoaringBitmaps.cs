using System.Buffers.Binary;
using System.Collections;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>Decodes the 64-bit Roaring bitmaps of deletion vectors, by https://github.com/RoaringBitmap/RoaringFormatSpec.</summary>
internal static class RoaringBitmaps
{
    private const int PortableMagic = 1_681_511_377;

    /// <summary>Spark's older form, which the protocol's example of an inline vector uses: big-endian, with sizes instead of keys.</summary>
    private const int NativeMagic = 1_681_511_376;

    private const int CookieWithoutRuns = 12_346;
    private const int CookieWithRuns = 12_347;
    private const int MinContainersWithOffsets = 4;
    private const int MaxArrayValues = 4_096;
    private const int ValuesPerContainer = 1 << 16;

    /// <exception cref="InvalidDataException">The bytes are not such a bitmap.</exception>
    /// <exception cref="EndOfStreamException">They are truncated.</exception>
    public static IEnumerable<long> Read(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var magic = reader.ReadInt32();
        var isNative = BinaryPrimitives.ReverseEndianness(magic) == NativeMagic;
        if (magic != PortableMagic && !isNative)
            throw new InvalidDataException("it has an unknown magic number");

        var buckets = isNative
            ? BinaryPrimitives.ReverseEndianness(reader.ReadInt32())
            : reader.ReadInt64();
        for (var bucket = 0L; bucket < buckets; bucket++)
        {
            var keyOrSize = reader.ReadUInt32();
            var high = (isNative ? bucket : keyOrSize) << 32;
            foreach (var low in ReadBucket(reader))
                yield return high | low;
        }
    }

    private static IEnumerable<long> ReadBucket(BinaryReader reader)
    {
        var cookie = reader.ReadUInt32();
        var hasRuns = (ushort)cookie == CookieWithRuns;
        if (!hasRuns && cookie != CookieWithoutRuns)
            throw new InvalidDataException("it is not a Roaring bitmap");

        var count = hasRuns ? (cookie >> 16) + 1 : reader.ReadUInt32();
        if (count > ValuesPerContainer)
            throw new InvalidDataException("it has too many containers");

        var isRun = hasRuns ? ReadBits(reader, (int)count) : new BitArray((int)count);
        var containers = new (long Key, int Values)[count];
        for (var i = 0; i < count; i++)
            containers[i] = (reader.ReadUInt16(), reader.ReadUInt16() + 1);
        if (!hasRuns || count >= MinContainersWithOffsets)
            reader.BaseStream.Position += count * sizeof(uint);

        foreach (var (i, (key, values)) in containers.Index())
        foreach (var low in isRun[i] ? ReadRuns(reader) : ReadValues(reader, values))
            yield return (key << 16) + low;
    }

    private static IEnumerable<int> ReadRuns(BinaryReader reader) =>
        Enumerable
            .Range(0, reader.ReadUInt16())
            .SelectMany(_ => Enumerable.Range(reader.ReadUInt16(), reader.ReadUInt16() + 1));

    private static IEnumerable<int> ReadValues(BinaryReader reader, int count) =>
        count <= MaxArrayValues
            ? Enumerable.Range(0, count).Select(_ => (int)reader.ReadUInt16())
            : Enumerable
                .Range(0, ValuesPerContainer)
                .Where(ReadBits(reader, ValuesPerContainer).Get);

    private static BitArray ReadBits(BinaryReader reader, int count)
    {
        var bytes = new byte[(count + 7) / 8];
        reader.ReadExactly(bytes);
        return new BitArray(bytes);
    }
}
