using System.Threading.Channels;
using OrleansMl.Contracts;
using OrleansMl.Core.Federated;
using static System.FormattableString;

namespace OrleansMl.Storage.Federated;

/// <summary>
/// Group commit with a single writer: rows that arrive during a commit share the next transaction. There is no timer, so a lone write commits
/// immediately. Thread-safe.
/// </summary>
internal sealed class LedgerCommits<T> : IAsyncDisposable
{
    /// <summary>The approximate size limit of a transaction, to keep lock times short.</summary>
    private const long MaxBatchBytes = 8 << 20;

    /// <summary>Per-row overhead in bytes.</summary>
    private const int RowBytes = 1024;

    private readonly Channel<Write> _queue = Channel.CreateUnbounded<Write>(
        new UnboundedChannelOptions { SingleReader = true }
    );
    private readonly CancellationTokenSource _stop = new();
    private readonly Func<IReadOnlyList<T>, CancellationToken, Task<LedgerResult[]>> _commit;
    private readonly int _maxBatch;
    private readonly long _maxWaitingBytes;
    private readonly Task _writer;
    private long _waitingBytes;

    /// <summary>Starts the writer.</summary>
    /// <param name="commit">Writes rows in one transaction and returns a result for each, in order. Must be idempotent.</param>
    public LedgerCommits(
        Func<IReadOnlyList<T>, CancellationToken, Task<LedgerResult[]>> commit,
        FederatedStorageOptions options
    )
    {
        _commit = commit;
        _maxBatch = options.CommitBatch;
        _maxWaitingBytes = (long)options.CommitQueueMebibytes << 20;
        // The shared writer must not inherit the first caller's scheduler, trace or request context.
        using (ExecutionContext.SuppressFlow())
            _writer = Task.Run(WriteAsync, CancellationToken.None);
    }

    /// <summary>Writes a row; durable when this returns.</summary>
    /// <param name="bytes">The size of the row's data.</param>
    /// <param name="alone">Whether to use a separate transaction.</param>
    /// <param name="cancellationToken">Cancels the wait; the row may still be written.</param>
    /// <exception cref="OverloadedException">The queue is full.</exception>
    /// <exception cref="UnavailableException">The database is unavailable.</exception>
    public async Task<LedgerResult> AddAsync(
        T row,
        int bytes,
        bool alone,
        CancellationToken cancellationToken
    )
    {
        var write = new Write(row, bytes + RowBytes, alone, cancellationToken);
        var waiting = Interlocked.Add(ref _waitingBytes, write.Bytes);
        try
        {
            if (waiting > _maxWaitingBytes)
                throw new OverloadedException(
                    Invariant(
                        $"Updates are arriving faster than the database can store them, and {_maxWaitingBytes >> 20} MiB are waiting to be written. Send the update again later."
                    )
                );
            ObjectDisposedException.ThrowIf(!_queue.Writer.TryWrite(write), this);
            return await write.Answer.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            Interlocked.Add(ref _waitingBytes, -write.Bytes);
        }
    }

    /// <summary>Stops the writer and fails all uncommitted writes.</summary>
    public async ValueTask DisposeAsync()
    {
        var first = _queue.Writer.TryComplete();
        if (first)
            await _stop.CancelAsync();
        await _writer;
        if (first)
            _stop.Dispose();
    }

    private async Task WriteAsync()
    {
        while (await _queue.Reader.WaitToReadAsync(CancellationToken.None))
        {
            var batch = Take();
            if (batch.Count > 0)
                await CommitAsync(batch);
        }
    }

    private List<Write> Take()
    {
        var batch = new List<Write>();
        var bytes = 0L;
        while (batch.Count < _maxBatch && _queue.Reader.TryPeek(out var next))
        {
            if (batch.Count > 0 && (next.Alone || bytes + next.Bytes > MaxBatchBytes))
                break;
            _queue.Reader.TryRead(out _);
            // Skip cancelled writes, which may fill the queue after an outage. Their devices will retry.
            if (next.CancellationToken.IsCancellationRequested)
                continue;
            batch.Add(next);
            bytes += next.Bytes;
            if (next.Alone)
                break;
        }
        return batch;
    }

    private async Task CommitAsync(IReadOnlyList<Write> batch)
    {
        try
        {
            var results = await _commit([.. batch.Select(write => write.Row)], _stop.Token);
            for (var i = 0; i < batch.Count; i++)
                batch[i].Answer.TrySetResult(results[i]);
        }
        catch (Exception e)
            when (batch.Count > 1 && e is not (UnavailableException or OperationCanceledException))
        {
            // Retry individually, so that one bad row does not fail the others.
            foreach (var write in batch)
                await CommitAsync([write]);
        }
        catch (Exception e)
        {
            foreach (var write in batch)
                write.Answer.TrySetException(e);
        }
    }

    private sealed record Write(T Row, int Bytes, bool Alone, CancellationToken CancellationToken)
    {
        public TaskCompletionSource<LedgerResult> Answer { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
