using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace OrleansMl.Core.Tensors;

/// <summary>Compares UTF-8 strings, so that request bytes can be looked up without decoding.</summary>
internal sealed class Utf8Names
    : IEqualityComparer<byte[]>,
        IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
{
    private static readonly ulong HeadSeed = SeedOf(1);
    private static readonly ulong TailSeed = SeedOf(2);

    public static Utf8Names Comparer { get; } = new();

    public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

    public int GetHashCode([DisallowNull] byte[] obj) => GetHashCode(obj.AsSpan());

    public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();

    public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) =>
        alternate.SequenceEqual(other);

    // Seeded per process to prevent hash flooding.
    public int GetHashCode(ReadOnlySpan<byte> alternate) =>
        alternate.Length switch
        {
            < sizeof(uint) or > 2 * sizeof(ulong) => HashAll(alternate),
            < sizeof(ulong) => Mix(
                MemoryMarshal.Read<uint>(alternate),
                MemoryMarshal.Read<uint>(alternate[^sizeof(uint)..])
            ),
            _ => Mix(
                MemoryMarshal.Read<ulong>(alternate),
                MemoryMarshal.Read<ulong>(alternate[^sizeof(ulong)..])
            ),
        };

    private static ulong SeedOf(int index) =>
        ((ulong)(uint)HashCode.Combine(index) << 32) | (uint)HashCode.Combine(-index);

    /// <summary>Hashes a short string with one multiplication, from two words that cover it.</summary>
    private static int Mix(ulong head, ulong tail) =>
        (Math.BigMul(head ^ HeadSeed, tail ^ TailSeed, out var low) ^ low).GetHashCode();

    private static int HashAll(ReadOnlySpan<byte> bytes)
    {
        var hash = new HashCode();
        hash.AddBytes(bytes);
        return hash.ToHashCode();
    }
}
