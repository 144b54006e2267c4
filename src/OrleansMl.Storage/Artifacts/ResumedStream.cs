using OrleansMl.Core.Artifacts;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>A network stream that resumes from its current position after an interruption.</summary>
/// <param name="open">Opens the source at an offset.</param>
/// <param name="isInterruption">Returns whether a read with that token failed in a way that another attempt may not.</param>
/// <param name="failed">Creates the exception after several attempts without progress.</param>
internal sealed class ResumedStream(
    Func<long, CancellationToken, Task<Stream>> open,
    long length,
    Func<Exception, CancellationToken, bool> isInterruption,
    Func<Exception, Exception> failed
) : ForwardStream
{
    /// <summary>Maximum consecutive attempts without progress.</summary>
    private const int MaxAttempts = 3;

    private Stream? _current;
    private long _position;
    private int _failures;

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    /// <summary>Opens the source eagerly, so that errors surface before the first read.</summary>
    public async Task OpenAsync(CancellationToken cancellationToken) =>
        _current = await open(_position, cancellationToken);

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        if (buffer.IsEmpty || _position == length)
            return 0;
        while (true)
        {
            _current ??= await open(_position, cancellationToken);
            try
            {
                var read = await _current.ReadAsync(buffer, cancellationToken);
                if (read == 0)
                    throw new HttpRequestException(
                        Invariant($"the response ended after {_position} of {length} bytes")
                    );
                _position += read;
                _failures = 0;
                return read;
            }
            catch (Exception e) when (isInterruption(e, cancellationToken))
            {
                await _current.DisposeAsync();
                _current = null;
                if (++_failures == MaxAttempts)
                    throw failed(e);
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _current?.Dispose();
        base.Dispose(disposing);
    }
}
