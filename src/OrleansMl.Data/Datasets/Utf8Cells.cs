using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Text;

namespace OrleansMl.Data.Datasets;

/// <summary>Encodes a table's strings. Most are short categories, for which the general encoder's setup costs more than the encoding.</summary>
internal static class Utf8Cells
{
    /// <summary>The most bytes that one UTF-16 character takes.</summary>
    public const int MaxBytesPerChar = 3;

    private const int CharsPerWord = sizeof(ulong) / sizeof(char);
    private const int MaxShortLength = 24;
    private const ulong NonAsciiBits = 0xFF80_FF80_FF80_FF80;

    /// <summary>Writes a string as UTF-8, and returns the number of bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Write(string text, Span<byte> target)
    {
        if (text.Length is < CharsPerWord or > MaxShortLength)
            return Encoding.UTF8.GetBytes(text, target);

        var bits = 0UL;
        var last = text.Length - CharsPerWord;
        for (var first = 0; first < last; first += CharsPerWord)
            bits |= NarrowWord(text, first, target);
        bits |= NarrowWord(text, last, target);
        return (bits & NonAsciiBits) == 0 ? text.Length : Encoding.UTF8.GetBytes(text, target);
    }

    /// <summary>Writes the low bytes of four characters, and returns the characters.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong NarrowWord(string text, int first, Span<byte> target)
    {
        var word = MemoryMarshal.Read<ulong>(
            MemoryMarshal.AsBytes(text.AsSpan(first, CharsPerWord))
        );
        var chars = Vector128.CreateScalar(word).AsUInt16();
        MemoryMarshal.Write(
            target.Slice(first, CharsPerWord),
            Vector128.Narrow(chars, chars).AsUInt32().ToScalar()
        );
        return word;
    }
}
