using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Core.Security;

/// <summary>
/// The API key format: <c>oml_</c>, an 8-character ID, <c>_</c>, and 43 characters that encode 256 random bits. Keys are stored as plain
/// SHA-256, since a slow hash only helps with guessable secrets.
/// </summary>
public static class ApiKeyText
{
    private const string IdAlphabet = "0123456789abcdefghjkmnpqrstvwxyz";
    private const int IdLength = 8;
    private const int SecretBytes = 32;
    private const int StackBytes = 256;

    public static string NewId() => RandomNumberGenerator.GetString(IdAlphabet, IdLength);

    /// <summary>Generates a key for an ID.</summary>
    public static string NewKey(string id) =>
        $"oml_{id}_{System.Buffers.Text.Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes))}";

    /// <summary>Computes the digest that is stored for a key.</summary>
    public static string Digest(string key)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        Hash(key, digest);
        return Convert.ToHexStringLower(digest);
    }

    /// <summary>Computes the SHA-256 of the UTF-8 text, without allocating for key-sized input.</summary>
    public static void Hash(ReadOnlySpan<char> key, Span<byte> digest)
    {
        var max = Encoding.UTF8.GetMaxByteCount(key.Length);
        var bytes = max <= StackBytes ? stackalloc byte[StackBytes] : new byte[max];
        SHA256.HashData(bytes[..Encoding.UTF8.GetBytes(key, bytes)], digest);
    }
}
