namespace OrleansMl.Data.Datasets.Export;

/// <summary>Collects written bytes until they are taken. Its position counts all bytes, because Parquet records file offsets.</summary>
internal sealed class ExportBuffer : Stream
{
    private readonly System.Buffers.ArrayBufferWriter<byte> _buffer = new();
    private long _written;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => _written;

    public override long Position
    {
        get => _written;
        set => throw new NotSupportedException();
    }

    /// <summary>Returns the bytes written since the last call. They are valid until the next write.</summary>
    public ReadOnlyMemory<byte> Take()
    {
        var chunk = _buffer.WrittenMemory;
        _buffer.ResetWrittenCount();
        return chunk;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        buffer.CopyTo(_buffer.GetSpan(buffer.Length));
        _buffer.Advance(buffer.Length);
        _written += buffer.Length;
    }

    public override void Write(byte[] buffer, int offset, int count) =>
        Write(buffer.AsSpan(offset, count));

    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
