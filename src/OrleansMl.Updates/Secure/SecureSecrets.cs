using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Updates.Secure;

/// <summary>Derives keys with HKDF-SHA256 (RFC 5869). Each key is bound to its purpose, group (job, round, leaf) and devices, to prevent reuse.</summary>
internal static class SecureSecrets
{
    /// <summary>Bytes of every key.</summary>
    public const int Bytes = 32;

    private const int LongestPurpose = 32;

    /// <summary>Derives a key.</summary>
    /// <param name="secret">A random secret or the result of a key agreement.</param>
    /// <param name="purpose">ASCII, at most 32 characters.</param>
    /// <param name="context"><see cref="SecureGroup.Context"/>.</param>
    /// <param name="first">The first device that the key is bound to.</param>
    /// <param name="second">The second device that the key is bound to.</param>
    public static byte[] Derive(
        ReadOnlySpan<byte> secret,
        string purpose,
        ReadOnlySpan<byte> context,
        long first = 0,
        long second = 0
    )
    {
        Span<byte> info = stackalloc byte[LongestPurpose + 32 + 16];
        info.Clear();
        Encoding.ASCII.GetBytes(purpose, info[..LongestPurpose]);
        context.CopyTo(info[LongestPurpose..]);
        BinaryPrimitives.WriteInt64LittleEndian(info[^16..], first);
        BinaryPrimitives.WriteInt64LittleEndian(info[^8..], second);
        var key = new byte[Bytes];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, key, salt: [], info);
        return key;
    }

    /// <summary>Derives a device's self-mask key.</summary>
    public static byte[] SelfMask(ReadOnlySpan<byte> self, ReadOnlySpan<byte> context) =>
        Derive(self, "self mask", context);

    /// <summary>Derives the key of a pairwise mask, which one device adds and the other subtracts.</summary>
    public static byte[] PairMask(
        ReadOnlySpan<byte> agreed,
        ReadOnlySpan<byte> context,
        long one,
        long other
    ) => Derive(agreed, "pair mask", context, Math.Min(one, other), Math.Max(one, other));

    /// <summary>Derives the commitment to a self-mask secret, which exposes forged shares.</summary>
    public static byte[] Commit(ReadOnlySpan<byte> self, ReadOnlySpan<byte> context) =>
        Derive(self, "commitment", context);
}
