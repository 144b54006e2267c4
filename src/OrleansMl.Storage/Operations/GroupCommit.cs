using System.Globalization;

namespace OrleansMl.Storage.Operations;

/// <summary>
/// Commits single statements in arrival order. Those that arrive during one transaction share the next, and so one flush to disk; a
/// lone statement is written at once. The writer has its own thread, because SQLite blocks while it flushes. Thread-safe.
/// </summary>
internal sealed class GroupCommit(Database database) : IAsyncDisposable
{
    private const int MaxStatements = 256;
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(2);

    // SQLite's other writers poll for its lock, and would never find it free between back-to-back transactions.
    public static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(60);
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(4);

    // The waits concern a real lock and a real thread, so they take real time even where the silo's clock is simulated.
    public static readonly TimeProvider Clock = TimeProvider.System;

    private readonly Queue<GroupedStatement> _queue = new();
    private TaskCompletionSource? _writer;
    private long _turnStart;
    private bool _isDisposed;

    /// <summary>Runs a statement once, and completes when it is durable. Cancelling does not stop a write that has begun.</summary>
    /// <returns>
    /// The number of changed rows. Null if the transaction failed, possibly because of another statement and possibly after it was
    /// committed: the caller then runs the statement by itself.
    /// </returns>
    public async Task<int?> TryRunAsync(
        string sql,
        CancellationToken cancellationToken,
        params (string Name, object? Value)[] parameters
    )
    {
        var statement = new GroupedStatement(sql, parameters, cancellationToken);
        lock (_queue)
        {
            if (_isDisposed)
                return null;

            if (_writer is null)
                StartWriter();
            _queue.Enqueue(statement);
            Monitor.Pulse(_queue);
        }

        try
        {
            return await statement.Done.Task.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // A write that has begun must not overtake the caller's next one.
            await (
                (Task)statement.Done.Task.WaitAsync(StopLimit, Clock, CancellationToken.None)
            ).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>Lets the writer finish and close its connection, unless the database does not respond.</summary>
    public async ValueTask DisposeAsync()
    {
        Task stopped;
        lock (_queue)
        {
            _isDisposed = true;
            stopped = _writer?.Task ?? Task.CompletedTask;
            Monitor.Pulse(_queue);
        }
        await stopped
            .WaitAsync(StopLimit, Clock)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void StartWriter()
    {
        var writer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        // The writer serves all callers, so it must not inherit the first one's trace or request context.
        new Thread(() => Write(writer))
        {
            IsBackground = true,
            CurrentCulture = CultureInfo.InvariantCulture,
            Name = "group commit",
        }.UnsafeStart();
        _writer = writer;
    }

    private void Write(TaskCompletionSource stopped)
    {
        using (var session = new GroupSession(database))
        {
            while (Take(session.HasOneWriter) is { } group)
            {
                var changed = TryCommit(session, group);
                for (var i = 0; i < group.Count; i++)
                    group[i].Done.SetResult(changed?[i]);
            }
        }
        stopped.SetResult();
    }

    private static int[]? TryCommit(GroupSession session, List<GroupedStatement> group)
    {
        try
        {
            return group.Count == 0 ? [] : session.Commit(group);
        }
        catch (Exception)
        {
            // Each caller repeats its statement, and so gets its own error or waits for the database.
            return null;
        }
    }

    /// <summary>Waits for the next group. Returns null if the writer should stop; the next statement then starts a new one.</summary>
    private List<GroupedStatement>? Take(bool sharesLock)
    {
        lock (_queue)
        {
            var idleStart = Clock.GetTimestamp();
            if (_queue.Count == 0 && !_isDisposed)
                Monitor.Wait(_queue, IdleLimit);
            if (_queue.Count == 0)
            {
                _writer = null;
                return null;
            }

            if (sharesLock)
                YieldLock(idleStart);

            List<GroupedStatement> group = [];
            while (group.Count < MaxStatements && _queue.TryDequeue(out var statement))
            {
                if (statement.CancellationToken.IsCancellationRequested)
                    statement.Done.SetCanceled(statement.CancellationToken);
                else
                    group.Add(statement);
            }
            return group;
        }
    }

    /// <summary>Leaves SQLite's lock free for a moment after every turn. Idle time counts towards the pause.</summary>
    private void YieldLock(long idleStart)
    {
        var isTurnOver = Clock.GetElapsedTime(_turnStart) > Turn;
        if (!isTurnOver && Clock.GetElapsedTime(idleStart) < Pause)
            return;

        while (Pause - Clock.GetElapsedTime(idleStart) is { TotalMilliseconds: >= 1 } left)
            Monitor.Wait(_queue, left);
        _turnStart = Clock.GetTimestamp();
    }
}
