using static System.FormattableString;

namespace OrleansMl.Updates.Transfers;

/// <summary>A read-only stream that fails when nothing arrives within a time limit, because a sender may fail without closing its connection.</summary>
/// <param name="inner">The remote stream.</param>
/// <param name="limit">The longest wait of one read.</param>
/// <param name="timeProvider">The clock.</param>
/// <param name="translate">Replaces a failed read's error. That of a timeout has a <see cref="TimeoutException"/> as its inner exception.</param>
public sealed class IdleTimeoutStream(
    Stream inner,
    TimeSpan limit,
    TimeProvider timeProvider,
    Func<IOException, Exception>? translate = null
) : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        using var idle = new CancellationTokenSource(limit, timeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            idle.Token,
            cancellationToken
        );
        try
        {
            return await inner.ReadAsync(buffer, either.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            var message = Invariant($"no data was received for {limit.TotalSeconds:0.#} s");
            var error = new IOException(message, new TimeoutException(message, e));
            throw translate?.Invoke(error) ?? error;
        }
        catch (IOException e) when (translate is not null)
        {
            throw translate(e);
        }
    }

    public override Task<int> ReadAsync(
        byte[] buffer,
        int offset,
        int count,
        CancellationToken cancellationToken
    ) => ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException();

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            inner.Dispose();
        base.Dispose(disposing);
    }
}
