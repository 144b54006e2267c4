using Grpc.Core;
using OrleansMl.Gateway.Federated.Grpc.Protocol;

namespace OrleansMl.Federated.Protocol.Grpc;

/// <summary>Exposes an update's gRPC chunks as one stream.</summary>
/// <param name="chunks">The messages; the first one was read already.</param>
internal sealed class ChunkStream(IAsyncStreamReader<UpdateChunk> chunks) : Stream
{
    private ReadOnlyMemory<byte> _rest = chunks.Current.Data.Memory;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length =>
        throw new NotSupportedException("The length is unknown until the stream ends.");

    public override long Position
    {
        get => throw new NotSupportedException("The stream does not support seeking.");
        set => throw new NotSupportedException("The stream does not support seeking.");
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        while (_rest.IsEmpty)
        {
            if (!await chunks.MoveNext(cancellationToken))
                return 0;
            _rest = chunks.Current.Data.Memory;
        }
        var count = Math.Min(buffer.Length, _rest.Length);
        _rest[..count].CopyTo(buffer);
        _rest = _rest[count..];
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("The stream supports only asynchronous reads.");

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) =>
        throw new NotSupportedException("The stream does not support seeking.");

    public override void SetLength(long value) =>
        throw new NotSupportedException("The stream is read-only.");

    public override void Write(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("The stream is read-only.");
}
