using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Artifacts;

/// <summary>Identifies immutable content by its SHA-256 hash: 64 lower-case hexadecimal digits.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ArtifactId")]
[JsonConverter(typeof(ParsableJsonConverter<ArtifactId>))]
public readonly record struct ArtifactId : IParsable<ArtifactId>
{
    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");

    private ArtifactId(string hex) => Hex = hex;

    /// <summary>The content's SHA-256 hash, as 64 lower-case hexadecimal digits.</summary>
    [Id(0)]
    public string Hex { get; }

    /// <summary>Creates an id from a 32-byte digest.</summary>
    /// <exception cref="ArgumentException">The digest is not 32 bytes long.</exception>
    public static ArtifactId FromDigest(ReadOnlySpan<byte> sha256) =>
        sha256.Length == SHA256.HashSizeInBytes
            ? new ArtifactId(Convert.ToHexStringLower(sha256))
            : throw new ArgumentException(
                $"A SHA-256 digest has 32 bytes, got {sha256.Length}.",
                nameof(sha256)
            );

    /// <summary>Computes the id of the given content.</summary>
    public static ArtifactId Of(ReadOnlySpan<byte> content) => FromDigest(SHA256.HashData(content));

    /// <summary>Parses an artifact ID from 64 lower-case hexadecimal digits.</summary>
    /// <exception cref="FormatException">The string is not 64 lower-case hexadecimal digits.</exception>
    public static ArtifactId Parse(string s, IFormatProvider? provider = null) =>
        TryParse(s, provider, out var id)
            ? id
            : throw new FormatException(
                $"'{s}' is not an artifact id: expected 64 lower-case hexadecimal digits."
            );

    /// <summary>Parses an artifact ID from 64 lower-case hexadecimal digits. Returns false if the string is not a valid ID.</summary>
    public static bool TryParse(
        [NotNullWhen(true)] string? s,
        IFormatProvider? provider,
        out ArtifactId result
    )
    {
        result = default;
        if (s?.Length != 64 || s.AsSpan().ContainsAnyExcept(HexDigits))
            return false;
        result = new ArtifactId(s);
        return true;
    }

    /// <inheritdoc/>
    public override string ToString() => Hex;
}
