using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Services.Work.Shards;

/// <summary>
/// Decides who computes which shard of an attempt. Helpers send no heartbeats: the job's own silo takes over a shard that is overdue,
/// whether its helper is dead, cut off or slow. Thread-safe.
/// </summary>
internal sealed class ShardQueue(IEnumerable<int> waiting, TimeProvider time)
{
    private const int OverdueFactor = 4;
    private static readonly TimeSpan MinOverdue = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan OverdueCheckPeriod = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly SortedSet<int> _waiting = [.. waiting];
    private readonly Dictionary<int, long> _lentAt = [];
    private readonly SortedDictionary<int, ArtifactId?> _returned = [];
    private TimeSpan _slowest;
    private TaskCompletionSource _changed = NewSignal();

    public bool HasWaiting
    {
        get
        {
            lock (_lock)
                return _waiting.Count > 0;
        }
    }

    /// <summary>Returns the next shard for a helper, or null.</summary>
    public int? TakeForHelper()
    {
        lock (_lock)
        {
            if (_waiting.Count == 0)
                return null;

            var index = _waiting.Min;
            _waiting.Remove(index);
            _lentAt[index] = time.GetTimestamp();
            return index;
        }
    }

    /// <summary>Accepts a helper's stored result or failure, unless the shard was taken over.</summary>
    public void FinishForHelper(int index, ArtifactId? result)
    {
        lock (_lock)
        {
            if (!_lentAt.Remove(index, out var lentAt))
                return;

            RecordDuration(time.GetElapsedTime(lentAt));
            _returned[index] = result;
            _changed.SetResult();
            _changed = NewSignal();
        }
    }

    /// <summary>Waits for the next shard for the job's own silo, with the result of a helper if there is one. Returns null when none will follow.</summary>
    public async Task<(int Index, ArtifactId? Result)?> TakeAsync(
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task changed;
            lock (_lock)
            {
                if (FindNext() is { } next)
                    return next;
                if (_lentAt.Count == 0)
                    return null;
                changed = _changed.Task;
            }

            await changed
                .WaitAsync(OverdueCheckPeriod, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Notes how long a shard took.</summary>
    public void RecordDuration(TimeSpan duration)
    {
        lock (_lock)
            _slowest = duration > _slowest ? duration : _slowest;
    }

    /// <summary>Gives out no later shard, because the job ends with this one's error unless an earlier one fails too.</summary>
    public void StopAfter(int index)
    {
        lock (_lock)
            _waiting.RemoveWhere(other => other > index);
    }

    private static TaskCompletionSource NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private (int, ArtifactId?)? FindNext()
    {
        if (_returned.Count > 0)
        {
            var (returned, result) = _returned.First();
            _returned.Remove(returned);
            return (returned, result);
        }

        var limit = _slowest * OverdueFactor + MinOverdue;
        foreach (var (lent, lentAt) in _lentAt)
        {
            if (time.GetElapsedTime(lentAt) <= limit)
                continue;

            _lentAt.Remove(lent);
            return (lent, null);
        }

        if (_waiting.Count == 0)
            return null;

        var index = _waiting.Min;
        _waiting.Remove(index);
        return (index, null);
    }
}
