namespace OrleansMl.Gateway.Datasets;

/// <summary>Reads an upload in full buffers, enforcing a size limit and monitoring free disk space.</summary>
/// <param name="spool">Checked for free space.</param>
/// <param name="limit">The size limit in bytes.</param>
/// <param name="tooLarge">Creates the error for exceeding the limit.</param>
internal sealed class UploadStream(Stream body, Spool spool, long limit, Func<Exception> tooLarge)
    : Stream
{
    private const long CheckSpaceEvery = 64L << 20;
    private readonly TaskCompletionSource _ended = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private long _nextCheck = CheckSpaceEvery;
    private long _total;

    /// <summary>Completes once the whole upload has been read, after which this stream no longer uses the body.</summary>
    public Task Ended => _ended.Task;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => _total;
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        if (Ended.IsCompleted)
            return 0;

        var filled = await body.ReadAtLeastAsync(
            buffer,
            buffer.Length,
            throwOnEndOfStream: false,
            cancellationToken
        );
        _total += filled;
        if (_total > limit)
            throw tooLarge();
        if (_total >= _nextCheck)
        {
            spool.RequireSpace(CheckSpaceEvery);
            _nextCheck += CheckSpaceEvery;
        }
        if (filled < buffer.Length)
            _ended.SetResult();
        return filled;
    }

    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("Uploads are read asynchronously.");

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException();
}
