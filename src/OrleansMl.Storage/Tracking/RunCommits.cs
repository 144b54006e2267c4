using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Tracking;

/// <summary>Group commit: the batches that arrive during one transaction share the next one, and so one flush to disk. Thread-safe.</summary>
internal sealed class RunCommits(
    Database database,
    TrackingDialect dialect,
    TrackingStorageOptions options
)
{
    private const int MaxGroupRows = 10_000;

    // SQLite's other writers poll for its lock, and would never find it free between back-to-back transactions.
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(4);

    private readonly Lock _gate = new();
    private readonly Queue<RunWrite> _queue = new();
    private int _queuedRows;
    private bool _isWriting;

    /// <summary>Completes when the write is durable. Cancelling stops the wait, not the write.</summary>
    public Task WriteAsync(RunWrite write, CancellationToken cancellationToken)
    {
        bool isFirst;
        lock (_gate)
        {
            if (_queuedRows >= options.MaxQueuedRows)
                throw new OverloadedException(
                    Invariant(
                        $"The database's write queue is full: {_queuedRows} metrics, parameters and tags are waiting (Storage:Tracking:MaxQueuedRows). Try again."
                    )
                );

            _queue.Enqueue(write);
            _queuedRows += write.Rows;
            isFirst = !_isWriting;
            _isWriting = true;
        }

        if (isFirst)
            _ = LeadAsync();
        return OutageDeadline.LimitAsync(write.Done.Task.WaitAsync(cancellationToken));
    }

    // A writer that finds no other commits on its own thread, which saves two hand-overs. Those who arrive meanwhile must not delay its response.
    private async Task LeadAsync()
    {
        await CommitAsync(TakeGroup());
        lock (_gate)
        {
            _isWriting = _queue.Count > 0;
            if (_isWriting)
                ThreadPool.UnsafeQueueUserWorkItem(
                    static self => _ = self.DrainAsync(),
                    this,
                    preferLocal: false
                );
        }
    }

    private async Task DrainAsync()
    {
        // The pause shares a real lock, so it takes real time even where the silo's clock is simulated.
        var clock = TimeProvider.System;
        var turnStart = clock.GetTimestamp();
        while (TakeGroup() is { Count: > 0 } group)
        {
            if (dialect.HasOneWriter && clock.GetElapsedTime(turnStart) > Turn)
            {
                await Task.Delay(Pause, clock);
                turnStart = clock.GetTimestamp();
            }
            await CommitAsync(group);
        }
    }

    private List<RunWrite> TakeGroup()
    {
        lock (_gate)
        {
            List<RunWrite> group = [];
            var rows = 0;
            while (rows < MaxGroupRows && _queue.TryDequeue(out var write))
            {
                group.Add(write);
                rows += write.Rows;
            }
            _queuedRows -= rows;
            _isWriting = group.Count > 0;
            return group;
        }
    }

    private async Task CommitAsync(List<RunWrite> group)
    {
        try
        {
            var rejections = await database.TransactAsync(
                "write to tracked runs",
                (connection, token) =>
                    new RunTransaction(database, dialect, connection, token).ApplyAsync(group),
                CancellationToken.None
            );
            foreach (var (write, rejection) in group.Zip(rejections))
            {
                if (rejection is null)
                    write.Done.SetResult();
                else
                    write.Done.SetException(rejection);
            }
        }
        catch (DbException) when (group.Count > 1)
        {
            // A batch that the database rejects must not fail the others.
            foreach (var write in group)
                await CommitAsync([write]);
        }
        catch (Exception error)
        {
            foreach (var write in group)
                write.Done.TrySetException(error);
        }
    }
}
