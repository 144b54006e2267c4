using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Core.Erasure;

/// <summary>Computes the keyed hashes of values. The hashes are stored, so their encoding must never change.</summary>
public sealed class ValueHasher(byte[] key)
{
    /// <summary>The length of a key in bytes.</summary>
    public const int KeyBytes = 32;

    /// <summary>The maximum length of a value in UTF-8 bytes.</summary>
    public const int MaxValueBytes = 256;

    /// <summary>The length of the shortest value that is searched for outside its columns.</summary>
    public const int MinSearchLength = 6;

    private readonly long _seed = BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(key));

    /// <summary>
    /// Returns whether a value is unlikely to occur by coincidence. Searching everywhere for <c>42</c>, <c>premium</c> or a date would
    /// destroy unrelated data.
    /// </summary>
    public static bool IsDistinctive(string value)
    {
        if (
            value.Length < MinSearchLength
            || DateTime.TryParse(value, CultureInfo.InvariantCulture, out _)
        )
            return false;
        if (!value.Any(char.IsLetter))
            return value.Count(char.IsAsciiDigit) >= 12;

        return value.Length >= 17 || value.Contains('@') || value.Count(char.IsAsciiDigit) >= 3;
    }

    /// <summary>Hashes a value, without its surrounding spaces.</summary>
    public ValueHash Hash(string value, ErasureMatch match)
    {
        value = value.Trim();
        var bytes = Encoding.UTF8.GetBytes(value);

        var isSearched =
            match is ErasureMatch.Auto ? IsDistinctive(value) : match is ErasureMatch.Everywhere;
        return Hash(bytes, isSearched ? bytes.Length : 0);
    }

    internal ValueHash Hash(ReadOnlySpan<byte> value, int searchLength)
    {
        var normalized = Normalize(value, new byte[value.Length]);
        return new(Digest(normalized), Filter(normalized), searchLength);
    }

    // Other identifiers keep their case, because two of them may differ in nothing else.
    internal static ReadOnlySpan<byte> Normalize(ReadOnlySpan<byte> value, Span<byte> buffer)
    {
        var isEmail = value.Contains((byte)'@');
        if (!isEmail)
            return value;

        for (var i = 0; i < value.Length; i++)
            buffer[i] = char.IsAsciiLetterUpper((char)value[i])
                ? (byte)(value[i] | 0x20)
                : value[i];
        return buffer[..value.Length];
    }

    internal int Filter(ReadOnlySpan<byte> value) =>
        (int)(XxHash3.HashToUInt64(value, _seed) >> 40);

    internal string Digest(ReadOnlySpan<byte> value) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(key, value), 0, 16);
}
