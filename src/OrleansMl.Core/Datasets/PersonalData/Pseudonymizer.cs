using System.Buffers;
using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Core.Datasets.PersonalData;

/// <summary>Replaces values with the first 96 bits of their HMAC-SHA256. Not thread-safe.</summary>
/// <param name="key">The project's secret key.</param>
public sealed class Pseudonymizer(ReadOnlyMemory<byte> key) : IDisposable
{
    private const string Prefix = "ps_";
    private const int Bytes = 12;

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");

    private readonly IncrementalHash _hash = key.IsEmpty
        ? throw new ArgumentException("Pseudonyms need a key.", nameof(key))
        : IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key.Span);

    /// <summary>Returns a value's pseudonym. Surrounding spaces and the case of an email address do not matter.</summary>
    public string Replace(string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        value = value.Trim();

        // Rows that were exported and imported again must still join with the others.
        if (IsPseudonym(value))
            return value;
        if (PersonalText.IsEmail(value))
            value = value.ToLowerInvariant();

        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        _hash.AppendData(Encoding.UTF8.GetBytes(value));
        _hash.GetHashAndReset(hash);
        return Prefix + Convert.ToHexStringLower(hash[..Bytes]);
    }

    /// <inheritdoc/>
    public void Dispose() => _hash.Dispose();

    /// <summary>Checks whether a value has the form of a pseudonym.</summary>
    public static bool IsPseudonym(string value) =>
        value.Length == Prefix.Length + (2 * Bytes)
        && value.StartsWith(Prefix, StringComparison.Ordinal)
        && !value.AsSpan(Prefix.Length).ContainsAnyExcept(HexDigits);
}
