using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;

namespace OrleansMl.Core.Erasure;

/// <summary>Decides whether some bytes are a whole word, so that erasing <c>C10041</c> leaves <c>C100412</c> alone.</summary>
internal static class WordEdges
{
    /// <summary>The number of bytes on each side that a decision reads.</summary>
    public const int Context = 12;

    private const int EscapeBytes = 3;

    /// <summary>Returns whether no letter or digit precedes a position.</summary>
    public static bool Opens(ReadOnlySpan<byte> bytes, int start) =>
        !IsWord(Last(bytes[..start], out _), bytes[start]);

    /// <summary>Returns whether no letter or digit follows a value.</summary>
    public static bool Closes(ReadOnlySpan<byte> bytes, int end) =>
        !IsWord(First(bytes[end..]), bytes[end - 1]);

    /// <summary>Returns whether punctuation continues the word, as in <c>jo.ann@example.com</c>, <c>cust-411-2</c> or a decimal number.</summary>
    public static bool IsJoined(ReadOnlySpan<byte> bytes, int start, int length)
    {
        var value = bytes.Slice(start, length);
        var before = Last(bytes[..start], out var size);
        var leading = Last(bytes[..(start - size)], out _);
        var rest = bytes[(start + length)..];
        var after = First(rest);
        var trailing = rest.IsEmpty ? 0 : First(rest[1..]);
        if (!IdentifierSpellings.IsAddress(value))
            return Joins(before, leading, value) || Joins(after, trailing, value);

        // The same mark on both sides quotes the address, as in N'ann@example.com'.
        var continuesName = before switch
        {
            '.' or '-' or '+' or '&' or '\u2019' => IsWord(leading, value[0]),
            '\'' => IsWord(leading, value[0]) && after != '\'',
            '_' => IsWord(leading, value[0]) || after != '_',
            _ => false,
        };
        return continuesName || (after is '.' or '-' && IsWord(trailing, value[^1]));
    }

    /// <summary>Protocol Buffers and tensor files write a length before a string, and any byte may follow it.</summary>
    public static bool HasLengthPrefix(ReadOnlySpan<byte> bytes, int start, int length) =>
        (
            start >= 2
            && bytes[start - 1] == length
            && (IsBinary(length) || IsInStringList(bytes, start, length))
        )
        || (
            start >= sizeof(int)
            && BinaryPrimitives.ReadInt32LittleEndian(bytes[(start - sizeof(int))..]) == length
        );

    private static bool Joins(int mark, int next, ReadOnlySpan<byte> value) =>
        mark switch
        {
            '.' when !value.ContainsAnyExceptInRange((byte)'0', (byte)'9') => IsWord(
                next,
                value[0]
            ),
            '.' or '-' or '_' or '+' => value.Contains((byte)mark) && IsWord(next, value[0]),
            ',' or '\'' => next is >= '0' and <= '9'
                && value.Contains((byte)mark)
                && char.IsAsciiDigit((char)value[0]),
            _ => false,
        };

    private static bool IsBinary(int length) => length is < ' ' and not ('\t' or '\n' or '\r');

    // Other lengths could be ordinary characters, such as a comma, so they count only between the tags of an ONNX string list.
    private static bool IsInStringList(ReadOnlySpan<byte> bytes, int start, int length) =>
        bytes[(start + length)..] is [var next, ..]
        && (bytes[start - 2], next) is (0x4a, 0x4a) or (0x32, 0x32 or 0x42);

    // Chinese, Japanese, Korean and Thai put no space around an address, and Hebrew and Arabic attach prefixes to a foreign word.
    private static bool IsWord(int symbol, byte edge) =>
        symbol switch
        {
            < 0xC0 => char.IsAsciiLetterOrDigit((char)symbol),
            < 0x590 or (>= 0x1E00 and < 0x2000) => IsLetterOrMark(symbol),
            < 0xE00 => edge >= 0x80 && IsLetterOrMark(symbol),
            _ => false,
        };

    private static bool IsLetterOrMark(int symbol) =>
        CharUnicodeInfo.GetUnicodeCategory(symbol) <= UnicodeCategory.DecimalDigitNumber;

    private static int First(ReadOnlySpan<byte> bytes) =>
        Rune.DecodeFromUtf8(bytes, out var symbol, out _) is OperationStatus.Done
            ? symbol.Value
            : 0;

    // In a URL, the digits of %20 stand for a space.
    private static int Last(ReadOnlySpan<byte> bytes, out int size)
    {
        if (LastEscape(bytes) is not { } escaped)
            return Rune.DecodeLastFromUtf8(bytes, out var symbol, out size) is OperationStatus.Done
                ? symbol.Value
                : 0;

        size = EscapeBytes;
        if (escaped < 0x80)
            return escaped;
        return LastEscape(bytes[..^EscapeBytes]) is { } lead ? First([lead, escaped]) : 0;
    }

    private static byte? LastEscape(ReadOnlySpan<byte> bytes) =>
        bytes is [.., (byte)'%', _, _]
        && byte.TryParse(
            bytes[^2..],
            NumberStyles.AllowHexSpecifier,
            CultureInfo.InvariantCulture,
            out var escaped
        )
            ? escaped
            : null;
}
