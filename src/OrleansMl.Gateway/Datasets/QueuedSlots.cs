using System.Threading.RateLimiting;
using OrleansMl.Contracts;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Limits how many requests of one kind run at a time. Further ones wait in a bounded queue, in order of arrival.</summary>
/// <param name="running">The most requests that run at a time.</param>
/// <param name="queued">The most requests that wait.</param>
/// <param name="fullMessage">The error for a request that finds the queue full.</param>
internal abstract class QueuedSlots(int running, int queued, string fullMessage) : IDisposable
{
    private readonly ConcurrencyLimiter _limiter = new(
        new ConcurrencyLimiterOptions
        {
            PermitLimit = running,
            QueueLimit = queued,
            QueueProcessingOrder = QueueProcessingOrder.OldestFirst,
        }
    );

    /// <summary>Waits for a slot. Disposing the result frees it.</summary>
    /// <exception cref="OverloadedException">The queue is full.</exception>
    public async Task<IDisposable> TakeAsync(CancellationToken cancellationToken)
    {
        var lease = await _limiter.AcquireAsync(1, cancellationToken);
        if (lease.IsAcquired)
            return lease;

        lease.Dispose();
        throw new OverloadedException(fullMessage);
    }

    public void Dispose() => _limiter.Dispose();
}
