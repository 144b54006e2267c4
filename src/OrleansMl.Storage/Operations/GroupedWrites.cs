using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Group commit. The items that arrive for a key during one transaction share the next, and so its statements, locks and flush to disk.
/// A lone item is written at once. Thread-safe.
/// </summary>
/// <param name="maxSize">The largest sum of sizes in a group of several items.</param>
/// <param name="commit">
/// Commits the items that its function returns, which are those of callers that still wait, and returns a result per item. If it throws,
/// the group is split until the item at fault is alone.
/// </param>
internal sealed class GroupedWrites<TKey, TItem, TResult>(
    Database database,
    TimeProvider time,
    long maxSize,
    Func<TKey, Func<IReadOnlyList<TItem>>, CancellationToken, Task<TResult[]>> commit
)
    where TKey : notnull
{
    // SQLite's other writers poll for its lock, and would never find it free between back-to-back transactions.
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(4);

    private readonly Lock _lock = new();

    // A key is present for as long as its writer runs.
    private readonly Dictionary<TKey, Queue<Request>> _queues = [];
    private long _pendingSize;
    private long _turnStart;
    private long _idleStart;

    /// <summary>Commits each group in a transaction that is retried while the database is unavailable.</summary>
    /// <param name="write">Idempotent work that returns a result per item.</param>
    public GroupedWrites(
        Database database,
        TimeProvider time,
        string what,
        long maxSize,
        Func<DbConnection, TKey, IReadOnlyList<TItem>, CancellationToken, Task<TResult[]>> write
    )
        : this(database, time, maxSize, (key, getItems, cancellationToken) =>
            database.TransactAsync(
                what,
                async (connection, token) =>
                    getItems() is { Count: > 0 } items
                        ? await write(connection, key, items, token)
                        : [],
                cancellationToken
            )
        ) { }

    /// <summary>
    /// The time after which later groups overtake a running one. Its connection may be silently broken, while theirs lead to a new primary.
    /// </summary>
    public TimeSpan StallLimit { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The most items in a group.</summary>
    public int MaxItems { get; init; } = int.MaxValue;

    /// <summary>The largest sum of sizes that callers may wait for, and the message for a caller beyond it. A lone item always fits.</summary>
    public (long Size, string Message) Capacity { get; init; } = (long.MaxValue, "");

    /// <summary>Called once per committed group, before its callers continue. It must neither block nor throw.</summary>
    public Action<TKey, TResult[]>? OnCommitted { get; init; }

    /// <summary>Times the pauses between groups. A silo's simulated clock might never end them.</summary>
    public TimeProvider PauseClock { get; init; } = TimeProvider.System;

    /// <summary>Completes when the item is durable. A canceled item is still written if its transaction is under way and has other callers.</summary>
    public Task<TResult> WriteAsync(
        TKey key,
        TItem item,
        long size,
        CancellationToken cancellationToken
    ) => WriteAsync(key, item, size, alone: false, cancellationToken);

    /// <summary>The same, optionally in a transaction of its own.</summary>
    /// <exception cref="OverloadedException">The item exceeds the <see cref="Capacity"/>.</exception>
    public async Task<TResult> WriteAsync(
        TKey key,
        TItem item,
        long size,
        bool alone,
        CancellationToken cancellationToken
    )
    {
        var pending = Interlocked.Add(ref _pendingSize, size);
        try
        {
            if (pending > Math.Max(size, Capacity.Size))
                throw new OverloadedException(Capacity.Message);

            return await database.LimitAsync(
                token => WaitAsync(key, new(item, size, alone), token),
                cancellationToken
            );
        }
        finally
        {
            Interlocked.Add(ref _pendingSize, -size);
        }
    }

    /// <summary>Like <c>WriteAsync</c>, for a caller that must learn the outcome even after its request's deadline.</summary>
    public Task<TResult> EnqueueAsync(
        TKey key,
        TItem item,
        long size,
        CancellationToken cancellationToken
    ) => WaitAsync(key, new(item, size, isAlone: false), cancellationToken);

    private async Task<TResult> WaitAsync(TKey key, Request request, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        lock (_lock)
        {
            if (!_queues.TryGetValue(key, out var queue))
            {
                queue = new();
                _queues.Add(key, queue);

                // The writer serves all callers, so it must not inherit the first one's deadline or trace.
                ThreadPool.UnsafeQueueUserWorkItem(
                    first => _ = DrainAsync(first),
                    key,
                    preferLocal: false
                );
            }
            queue.Enqueue(request);
        }

        await using var registration = token.UnsafeRegister(
            static (state, canceled) => ((Request)state!).TrySetCanceled(canceled),
            request
        );
        return await request.Task;
    }

    private async Task DrainAsync(TKey key)
    {
        while (Take(key) is { } group)
        {
            if (database is SqliteDatabase)
                await YieldLockAsync();

            var began = PauseClock.GetTimestamp();
            await CommitUnlessAbandonedAsync(key, group)
                .WaitAsync(StallLimit, time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _idleStart = PauseClock.GetTimestamp();
            await LingerAsync(key, group, PauseClock.GetElapsedTime(began));
        }
    }

    /// <summary>Leaves SQLite's lock free for a moment after every turn. Idle time counts towards the pause.</summary>
    private async Task YieldLockAsync()
    {
        var left = Pause - PauseClock.GetElapsedTime(_idleStart);
        if (left > TimeSpan.Zero)
        {
            if (PauseClock.GetElapsedTime(_turnStart) <= Turn)
                return;

            await Task.Delay(left, PauseClock);
        }
        _turnStart = PauseClock.GetTimestamp();
    }

    private Task LingerAsync(TKey key, Request[] group, TimeSpan duration)
    {
        var hasRoom = group.Length < MaxItems && group.Sum(request => request.Size) < maxSize / 4;
        return hasRoom
            ? GroupLinger.WaitAsync(group.Length, duration, CountWaiting, PauseClock)
            : Task.CompletedTask;

        int CountWaiting()
        {
            lock (_lock)
                return _queues[key].Count;
        }
    }

    /// <summary>Returns null if nothing waits. The key's next item then starts a new writer.</summary>
    private Request[]? Take(TKey key)
    {
        lock (_lock)
        {
            var queue = _queues[key];
            List<Request> group = [];
            var size = 0L;
            while (queue.TryPeek(out var next) && (group.Count == 0 || Fits(next)))
            {
                queue.Dequeue();

                // Such requests may fill the queue after an outage.
                if (next.Task.IsCanceled)
                    continue;

                size += next.Size;
                group.Add(next);
            }
            if (group.Count > 0)
                return [.. group];

            _queues.Remove(key);
            return null;

            bool Fits(Request next) =>
                group.Count < MaxItems
                && size + next.Size <= maxSize
                && !next.IsAlone
                && !group[0].IsAlone;
        }
    }

    private async Task CommitUnlessAbandonedAsync(TKey key, Request[] group)
    {
        var abandon = new CancellationTokenSource();
        var running = CommitAsync(key, group, abandon.Token);
        await Task.WhenAll(group.Select(Task (request) => request.Task))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        if (!running.IsCompleted && group.All(request => request.Task.IsCanceled))
        {
            DatabaseDeadline.CancelInBackground(abandon);
            await running;
            return;
        }

        await running;
        abandon.Dispose();
    }

    private async Task CommitAsync(TKey key, Request[] group, CancellationToken cancellationToken)
    {
        try
        {
            var results = await commit(
                key,
                () =>
                {
                    // A retry after an outage must not write for callers who have given up meanwhile.
                    group = Array.FindAll(group, request => !request.Task.IsCanceled);
                    return Array.ConvertAll(group, request => request.Item);
                },
                cancellationToken
            );
            OnCommitted?.Invoke(key, results);
            for (var i = 0; i < group.Length; i++)
                group[i].TrySetResult(results[i]);
        }
        catch (Exception e)
            when (group.Length > 1 && e is not (UnavailableException or OperationCanceledException))
        {
            var half = group.Length / 2;
            await CommitAsync(key, group[..half], cancellationToken);
            await CommitAsync(key, group[half..], cancellationToken);
        }
        catch (Exception e)
        {
            foreach (var request in group)
                request.TrySetException(e);
        }
    }

    private sealed class Request(TItem item, long size, bool isAlone)
        : TaskCompletionSource<TResult>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public TItem Item => item;

        public long Size => size;

        public bool IsAlone => isAlone;
    }
}
