using System.Diagnostics.CodeAnalysis;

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
        alternate.Length == other.Length
        && (
            other.Length <= ShortText.MaxLength
                ? ShortText.Pack(alternate) == ShortText.Pack(other)
                : alternate.SequenceEqual(other)
        );

    // Seeded per process to prevent hash flooding.
    public int GetHashCode(ReadOnlySpan<byte> alternate)
    {
        if (alternate.Length > ShortText.MaxLength)
            return HashAll(alternate);

        var (head, tail) = ShortText.Pack(alternate);
        var high = Math.BigMul(head ^ HeadSeed, tail ^ TailSeed, out var low);
        return (high ^ low).GetHashCode();
    }

    private static ulong SeedOf(int index) =>
        ((ulong)(uint)HashCode.Combine(index) << 32) | (uint)HashCode.Combine(-index);

    private static int HashAll(ReadOnlySpan<byte> bytes)
    {
        var hash = new HashCode();
        hash.AddBytes(bytes);
        return hash.ToHashCode();
    }
}
