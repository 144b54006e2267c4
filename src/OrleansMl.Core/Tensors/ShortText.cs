using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Tensors;

/// <summary>Packs a short UTF-8 string into two words. A column's categories vary in length, so loops over their bytes mispredict.</summary>
public static class ShortText
{
    public const int MaxLength = 2 * sizeof(ulong);

    /// <summary>Returns words that differ for any two strings of the same length, up to <see cref="MaxLength"/> bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static (ulong Head, ulong Tail) Pack(ReadOnlySpan<byte> utf8)
    {
        if (utf8.IsEmpty)
            return default;
        if (utf8.Length < sizeof(uint))
            return (((ulong)utf8[0] << 8) | utf8[^1], utf8[utf8.Length / 2]);

        // Four overlapping reads cover every length.
        var inset = utf8.Length / sizeof(ulong) * sizeof(uint);
        var last = utf8.Length - sizeof(uint);
        return (Join(utf8, 0, inset), Join(utf8, last, last - inset));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Join(ReadOnlySpan<byte> utf8, int high, int low) =>
        ((ulong)MemoryMarshal.Read<uint>(utf8[high..]) << 32)
        | MemoryMarshal.Read<uint>(utf8[low..]);
}
