using System.IO.Compression;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Data.Datasets;

/// <summary>
/// Decompresses a gzip file of one or more members and detects truncation, which <see cref="GZipStream"/> treats as end of data. A sentinel
/// member is appended to the input. Its content appears only after complete members and is stripped from the output.
/// </summary>
internal sealed class GzipContent : IDisposable
{
    private const int Chunk = 1 << 16;

    private static readonly byte[] Sentinel = "oml:end-of-data\n"u8.ToArray();
    private static readonly byte[] SentinelMember = PackSentinel();

    private readonly GZipStream _unpacked;
    private readonly byte[] _buffer = new byte[Chunk + Sentinel.Length];
    private int _start;
    private int _end;
    private bool _ended;

    public GzipContent(Stream file) =>
        _unpacked = new GZipStream(
            new SuffixedStream(file, SentinelMember),
            CompressionMode.Decompress
        );

    /// <summary>Reads some of the content; 0 at its end.</summary>
    /// <exception cref="InvalidDataException">The file is corrupt, truncated, or has trailing data.</exception>
    public int Read(Span<byte> buffer)
    {
        while (!_ended && _end - _start <= Sentinel.Length)
            Fill();
        var count = Math.Min(buffer.Length, _end - _start - (_ended ? 0 : Sentinel.Length));
        _buffer.AsSpan(_start, count).CopyTo(buffer);
        _start += count;
        return count;
    }

    public void Dispose() => _unpacked.Dispose();

    private void Fill()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        _end -= _start;
        _start = 0;
        int read;
        try
        {
            read = _unpacked.Read(_buffer, _end, _buffer.Length - _end);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException("invalid checksum or compressed data", e);
        }
        _end += read;
        if (read > 0)
            return;
        _ended = true;
        if (!_buffer.AsSpan(0, _end).EndsWith(Sentinel))
            throw new InvalidDataException(
                "the last gzip member is truncated or followed by extra data"
            );
        _end -= Sentinel.Length;
    }

    private static byte[] PackSentinel()
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
            gzip.Write(Sentinel);
        return packed.ToArray();
    }

    /// <summary>A stream followed by a fixed suffix.</summary>
    private sealed class SuffixedStream(Stream first, byte[] then) : ForwardStream
    {
        private int _position;

        public override int Read(Span<byte> buffer)
        {
            var read = first.Read(buffer);
            if (read > 0 || buffer.IsEmpty)
                return read;
            read = Math.Min(buffer.Length, then.Length - _position);
            then.AsSpan(_position, read).CopyTo(buffer);
            _position += read;
            return read;
        }
    }
}
