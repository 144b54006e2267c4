using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace OrleansMl.Learners.Keys;

/// <summary>
/// Stores a record without loss as its difference from the previous one. A key is too small for general compression, which costs more CPU
/// time than the database saves. Each method advances the span of encoded bytes that it is given.
/// </summary>
internal static class DeltaCoding
{
    /// <summary>The encoding of a record is at most this many times as long as the record.</summary>
    public const int MaxGrowth = 2;

    /// <summary>
    /// Writes each 8-byte number as its XOR with the previous record's, without the zero bytes at either end. A byte before it holds the
    /// number of low zero bytes in its upper half, and the remaining length in its lower half.
    /// </summary>
    /// <param name="previous">Empty for the first record.</param>
    public static void WriteNumbers(
        ReadOnlySpan<byte> record,
        ReadOnlySpan<byte> previous,
        ref Span<byte> encoded
    )
    {
        var numbers = MemoryMarshal.Cast<byte, ulong>(record);
        var earlier = MemoryMarshal.Cast<byte, ulong>(previous);
        var target = encoded;
        for (var i = 0; i < numbers.Length; i++)
        {
            var difference = numbers[i] ^ (i < earlier.Length ? earlier[i] : 0);
            var skipped = BitOperations.TrailingZeroCount(difference) / 8;
            difference >>= 8 * skipped;
            var length = sizeof(ulong) - (BitOperations.LeadingZeroCount(difference) / 8);
            target[0] = (byte)((skipped << 4) | length);
            BinaryPrimitives.WriteUInt64LittleEndian(target[1..], difference);
            target = target[(1 + length)..];
        }
        encoded = target;
    }

    public static void ReadNumbers(
        Span<byte> record,
        ReadOnlySpan<byte> previous,
        ref ReadOnlySpan<byte> encoded
    )
    {
        var numbers = MemoryMarshal.Cast<byte, ulong>(record);
        var earlier = MemoryMarshal.Cast<byte, ulong>(previous);
        var source = encoded;
        for (var i = 0; i < numbers.Length; i++)
        {
            var skipped = source[0] >> 4;
            var length = source[0] & 0xF;
            var difference = 0UL;
            for (var at = length; at > 0; at--)
                difference = (difference << 8) | source[at];
            numbers[i] = (difference << (8 * skipped)) ^ (i < earlier.Length ? earlier[i] : 0);
            source = source[(1 + length)..];
        }
        encoded = source;
    }

    /// <summary>
    /// Front-codes text: a byte counts what equals the previous record, the text follows through its next comma, and both records continue
    /// after their next comma. This drops the field names and the repeated values of JSON, and is correct for any bytes.
    /// </summary>
    public static void WriteText(
        ReadOnlySpan<byte> record,
        ReadOnlySpan<byte> previous,
        ref Span<byte> encoded
    )
    {
        var target = encoded;
        while (!record.IsEmpty)
        {
            var equal = Math.Min(record.CommonPrefixLength(previous), byte.MaxValue);
            var rest = ThroughComma(record[equal..]);
            target[0] = (byte)equal;
            record.Slice(equal, rest).CopyTo(target[1..]);
            target = target[(1 + rest)..];
            record = record[(equal + rest)..];
            previous = previous[(equal + ThroughComma(previous[equal..]))..];
        }
        encoded = target;
    }

    public static void ReadText(
        Span<byte> record,
        ReadOnlySpan<byte> previous,
        ref ReadOnlySpan<byte> encoded
    )
    {
        var source = encoded;
        while (!record.IsEmpty)
        {
            int equal = source[0];
            var rest = Math.Min(ThroughComma(source[1..]), record.Length - equal);
            previous[..equal].CopyTo(record);
            source.Slice(1, rest).CopyTo(record[equal..]);
            source = source[(1 + rest)..];
            record = record[(equal + rest)..];
            previous = previous[(equal + ThroughComma(previous[equal..]))..];
        }
        encoded = source;
    }

    private static int ThroughComma(ReadOnlySpan<byte> text) =>
        text.IndexOf((byte)',') is >= 0 and var comma ? comma + 1 : text.Length;
}
