using System.Buffers.Binary;

namespace OrleansMl.Core.Erasure;

/// <summary>Decides whether some bytes are a whole word, so that erasing <c>C10041</c> leaves <c>C100412</c> alone.</summary>
internal static class WordEdges
{
    /// <summary>The number of bytes on each side that a decision reads.</summary>
    public const int Context = 4;

    public static bool Enclose(ReadOnlySpan<byte> bytes, int start, int length) =>
        (!IsWord(bytes, start - 1) && !IsWord(bytes, start + length))
        || FollowsItsLength(bytes, start, length);

    /// <summary>Returns whether punctuation continues the word, as in <c>jo.ann@example.com</c>, <c>cust-411-2</c> or a decimal number.</summary>
    public static bool IsJoined(ReadOnlySpan<byte> bytes, int start, int length)
    {
        var value = bytes.Slice(start, length);
        return !FollowsItsLength(bytes, start, length)
            && (
                (IsWord(bytes, start - 2) && Joins(bytes[start - 1], value))
                || (IsWord(bytes, start + length + 1) && Joins(bytes[start + length], value))
            );
    }

    private static bool Joins(byte mark, ReadOnlySpan<byte> value) =>
        ".-_+"u8.Contains(mark)
        && (
            value.ContainsAny(mark, (byte)'@')
            || (mark == '.' && !value.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
        );

    // Protocol Buffers and tensor files write a length before a string, and any byte may follow it.
    private static bool FollowsItsLength(ReadOnlySpan<byte> bytes, int start, int length) =>
        (
            start >= 2
            && bytes[start - 1] == length
            && (IsBinary(length) || IsInStringList(bytes, start, length))
        )
        || (
            start >= sizeof(int)
            && BinaryPrimitives.ReadInt32LittleEndian(bytes[(start - sizeof(int))..]) == length
        );

    private static bool IsBinary(int length) => length is < ' ' and not ('\t' or '\n' or '\r');

    // Other lengths could be ordinary characters, such as a comma, so they count only between the tags of an ONNX string list.
    private static bool IsInStringList(ReadOnlySpan<byte> bytes, int start, int length) =>
        bytes[(start + length)..] is [var next, ..]
        && (bytes[start - 2], next) is (0x4a, 0x4a) or (0x32, 0x32 or 0x42);

    private static bool IsWord(ReadOnlySpan<byte> bytes, int index) =>
        (uint)index < bytes.Length && char.IsAsciiLetterOrDigit((char)bytes[index]);
}
