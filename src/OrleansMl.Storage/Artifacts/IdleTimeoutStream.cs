using OrleansMl.Core.Artifacts;
using static System.FormattableString;

namespace OrleansMl.Storage.Artifacts;

/// <summary>Wraps a remote stream with an idle timeout. Read failures surface as network errors, distinguishable from local disk errors.</summary>
internal sealed class IdleTimeoutStream(Stream inner, TimeSpan limit, TimeProvider time)
    : ForwardStream
{
    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        using var deadline = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            deadline.Token,
            cancellationToken
        );
        try
        {
            return await inner.ReadAsync(buffer, either.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                Invariant($"no data received within {limit.TotalSeconds:0} s"),
                e
            );
        }
        catch (IOException e)
        {
            throw new HttpRequestException($"the response was interrupted: {e.Message}", e);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            inner.Dispose();
        base.Dispose(disposing);
    }
}
