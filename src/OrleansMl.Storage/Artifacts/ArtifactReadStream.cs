using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// A forward-only stream over a known number of an artifact's bytes. A full read is hashed and verified before its last bytes are returned, so
/// a complete read is always correct.
/// </summary>
internal sealed class ArtifactReadStream : ForwardStream
{
    private readonly Stream _inner;
    private readonly ArtifactId _id;
    private readonly string _place;
    private readonly long _length;
    private readonly IncrementalHash? _hash;
    private readonly IDisposable? _owned;
    private readonly Action? _damaged;
    private long _remaining;
    private bool _checked;

    /// <summary>Wraps a stream positioned at the first byte.</summary>
    /// <param name="inner">The source stream, which this instance owns.</param>
    /// <param name="place">The source location, for error messages.</param>
    /// <param name="length">The number of bytes to return.</param>
    /// <param name="whole">Whether the read covers the entire artifact.</param>
    /// <param name="owned">Disposed after the stream, for example a lease.</param>
    /// <param name="damaged">Called if the data is corrupt.</param>
    public ArtifactReadStream(
        Stream inner,
        ArtifactId id,
        string place,
        long length,
        bool whole,
        IDisposable? owned = null,
        Action? damaged = null
    )
    {
        _inner = inner;
        _id = id;
        _place = place;
        _remaining = length;
        _length = length;
        _hash = whole ? IncrementalHash.CreateHash(HashAlgorithmName.SHA256) : null;
        _owned = owned;
        _damaged = damaged;
    }

    public override long Position
    {
        get => _length - _remaining;
        set => throw new NotSupportedException();
    }

    /// <summary>The number of bytes left to read.</summary>
    public long Remaining => _remaining;

    /// <summary>The hash that the remaining bytes are verified against; null unless they are the whole artifact.</summary>
    public ArtifactId? VerifiedId => _hash is not null && Position == 0 ? _id : null;

    /// <summary>Clamps a range to an artifact's size.</summary>
    public static (long Offset, long Length) Cut(ArtifactRange? range, long bytes)
    {
        if (range is not { } r)
            return (0, bytes);
        if (r.Offset < 0 || r.Length < 0)
            throw new ArgumentOutOfRangeException(
                nameof(range),
                Invariant(
                    $"A range's offset and length must not be negative, got offset {r.Offset} and length {r.Length}."
                )
            );
        var offset = Math.Min(r.Offset, bytes);
        return (offset, Math.Min(r.Length ?? long.MaxValue, bytes - offset));
    }

    public override int Read(Span<byte> buffer)
    {
        if (Window(buffer.Length) is not (> 0 and var window))
            return End();
        var read = _inner.Read(buffer[..window]);
        OnBytesRead(buffer[..read]);
        return read;
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        if (Window(buffer.Length) is not (> 0 and var window))
            return End();
        var read = await _inner.ReadAsync(buffer[..window], cancellationToken);
        OnBytesRead(buffer.Span[..read]);
        return read;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _inner.Dispose();
            _hash?.Dispose();
            _owned?.Dispose();
        }
        base.Dispose(disposing);
    }

    private int Window(int requested) => (int)Math.Min(requested, _remaining);

    private int End()
    {
        if (_remaining == 0)
            Check();
        return 0;
    }

    private void OnBytesRead(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            _damaged?.Invoke();
            throw new ArtifactCorruptException(
                Invariant(
                    $"Artifact {_id} in {_place} is truncated: it ends after {_length - _remaining} of {_length} bytes."
                )
            );
        }
        _hash?.AppendData(bytes);
        _remaining -= bytes.Length;
        if (_remaining == 0)
            Check();
    }

    private void Check()
    {
        if (_hash is null || _checked)
            return;
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        _hash.GetHashAndReset(digest);
        var actual = ArtifactId.FromDigest(digest);
        if (actual != _id)
        {
            _damaged?.Invoke();
            throw new ArtifactCorruptException(
                Invariant(
                    $"Artifact {_id} in {_place} is corrupt: its {_length} bytes have the SHA-256 {actual}. Run 'oml storage verify --repair'. If no intact copy exists, import the same file again, or restore it from a backup."
                )
            );
        }
        _checked = true;
    }
}
