using System.IO.Compression;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving;

/// <summary>A body compression scheme: <c>gzip</c>, or HTTP's <c>deflate</c>, which is the zlib format.</summary>
internal sealed class ContentCoding
{
    private static readonly ContentCoding Gzip = new(
        "gzip",
        static s => new GZipStream(s, CompressionMode.Decompress),
        static s => new GZipStream(s, CompressionLevel.Fastest, leaveOpen: true)
    );

    private static readonly ContentCoding Deflate = new(
        "deflate",
        static s => new ZLibStream(s, CompressionMode.Decompress),
        static s => new ZLibStream(s, CompressionLevel.Fastest, leaveOpen: true)
    );

    private readonly Func<Stream, Stream> _inflate;
    private readonly Func<Stream, Stream> _deflate;

    private ContentCoding(string name, Func<Stream, Stream> inflate, Func<Stream, Stream> deflate)
    {
        Name = name;
        _inflate = inflate;
        _deflate = deflate;
    }

    /// <summary>The coding's HTTP name.</summary>
    public string Name { get; }

    /// <summary>Resolves a Content-Encoding value; null if unsupported.</summary>
    public static ContentCoding? Find(string name) =>
        name.Trim().ToLowerInvariant() switch
        {
            "gzip" or "x-gzip" => Gzip,
            "deflate" => Deflate,
            _ => null,
        };

    /// <summary>Returns the most preferred supported coding in Accept-Encoding, or null.</summary>
    public static ContentCoding? Choose(StringValues accepted)
    {
        if (
            accepted.Count == 0
            || !StringWithQualityHeaderValue.TryParseList(accepted, out var requested)
        )
            return null;
        ContentCoding? best = null;
        var max = 0.0;
        foreach (var value in requested)
        {
            if (
                (value.Quality ?? 1) > max
                && value.Value.Value is { } name
                && Find(name) is { } coding
            )
            {
                best = coding;
                max = value.Quality ?? 1;
            }
        }
        return best;
    }

    /// <summary>Creates the error for an unsupported coding.</summary>
    public static RequestException Unsupported(string name) =>
        new(
            415,
            ErrorCodes.UnsupportedMediaType,
            $"The content encoding '{name}' is not supported: expected gzip, deflate or none."
        );

    /// <summary>Reads compressed bytes.</summary>
    public Stream Inflate(ReadOnlyMemory<byte> bytes) =>
        _inflate(
            MemoryMarshal.TryGetArray(bytes, out var array)
                ? new MemoryStream(array.Array!, array.Offset, array.Count, writable: false)
                : new MemoryStream(bytes.ToArray(), writable: false)
        );

    /// <summary>Writes compressed bytes; the target stays open.</summary>
    public Stream Compress(Stream target) => _deflate(target);
}
