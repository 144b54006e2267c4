namespace OrleansMl.Core.Serving.Batching;

/// <summary>
/// Queues a version's calls by priority and arrival, and decides when each batch closes and what it contains. Cancelled calls are dropped when
/// their turn comes. Not thread-safe.
/// </summary>
public sealed class BatchQueue<T>
    where T : class, IBatchItem
{
    // Indexed by priority level; null for unused levels.
    private Level?[] _levels = [];

    /// <summary>The number of queued calls, including cancelled ones not yet dropped.</summary>
    public int Count { get; private set; }

    /// <summary>The number of rows in the queued calls.</summary>
    public long Rows { get; private set; }

    /// <summary>A lower bound on all deadlines, or <see cref="long.MaxValue"/> if no call has one.</summary>
    public long NextDeadline { get; private set; } = long.MaxValue;

    /// <summary>Adds a call at the end of its level.</summary>
    public void Add(T item)
    {
        ArgumentNullException.ThrowIfNull(item);
        if (item.Priority >= _levels.Length)
            Array.Resize(ref _levels, item.Priority + 1);
        var level = _levels[item.Priority] ??= new Level();
        level.Items.AddLast(item);
        level.Rows += item.Rows;
        Rows += item.Rows;
        Count++;
        NextDeadline = Math.Min(NextDeadline, item.Deadline);
    }

    /// <summary>Counts the calls and rows ahead of a new call with the given priority.</summary>
    public (int Calls, long Rows) Ahead(int priority)
    {
        var calls = 0;
        var rows = 0L;
        for (var i = 0; i <= priority && i < _levels.Length; i++)
        {
            if (_levels[i] is not { } level)
                continue;
            calls += level.Items.Count;
            rows += level.Rows;
        }
        return (calls, rows);
    }

    /// <summary>
    /// Returns when the next batch should close, which may be in the past, or <see cref="long.MaxValue"/> if the queue is empty. Without a
    /// batching delay it closes immediately. <paramref name="closing"/> gives the reason if the wait for more calls is what ends.
    /// </summary>
    public long CloseAt(BatchRules rules, BatchCostTable costs, out BatchClosing? closing)
    {
        ArgumentNullException.ThrowIfNull(rules);
        ArgumentNullException.ThrowIfNull(costs);
        closing = null;
        if (Count == 0)
            return long.MaxValue;
        if (rules.DelayTicks == 0)
            return long.MinValue;
        BatchGroup? group = null;
        var rows = 0L;
        var oldest = long.MaxValue;
        var deadline = long.MaxValue;
        foreach (var level in _levels)
        {
            if (level is null)
                continue;
            foreach (var item in level.Items)
            {
                group ??= item.Group;
                oldest = Math.Min(oldest, item.ArrivedAt);
                deadline = Math.Min(deadline, item.Deadline);
                if (item.Group.Equals(group))
                    rows += item.Rows;
                if (rows >= rules.MaxRows)
                    return long.MinValue;
            }
        }
        var delayed = oldest + rules.DelayTicks;
        var latest =
            deadline == long.MaxValue ? long.MaxValue : deadline - costs.AtLeast((int)rows);
        closing = delayed <= latest ? BatchClosing.Delay : BatchClosing.Deadline;
        return Math.Min(delayed, latest);
    }

    /// <summary>Dequeues the next batch: the first call, plus later calls of its group while they fit.</summary>
    /// <param name="now">The clock timestamp against which deadlines are checked.</param>
    /// <param name="maxRows">The row limit. A first call that exceeds it runs alone.</param>
    /// <param name="batch">Receives the batch; empty if no calls remain.</param>
    /// <param name="late">Receives the expired calls, already claimed from their callers.</param>
    public BatchClosing Take(long now, int maxRows, ICollection<T> batch, ICollection<T> late)
    {
        ArgumentNullException.ThrowIfNull(batch);
        ArgumentNullException.ThrowIfNull(late);
        var rows = 0L;
        BatchGroup? group = null;
        var others = false;
        foreach (var level in _levels)
        {
            for (var node = level?.Items.First; node is not null; )
            {
                var item = node.Value;
                var next = node.Next;
                if (item.Deadline <= now)
                {
                    Remove(level!, node);
                    if (item.TryTake())
                        late.Add(item);
                }
                else if (group is not null && !item.Group.Equals(group))
                {
                    others = true;
                }
                else if (group is not null && rows + item.Rows > maxRows)
                {
                    return BatchClosing.Full;
                }
                else
                {
                    Remove(level!, node);
                    if (item.TryTake())
                    {
                        batch.Add(item);
                        group = item.Group;
                        rows += item.Rows;
                        if (rows >= maxRows)
                            return BatchClosing.Full;
                    }
                }
                node = next;
            }
        }
        return others ? BatchClosing.Shape : BatchClosing.Idle;
    }

    /// <summary>Removes the calls whose deadlines have passed.</summary>
    public void Expire(long now, ICollection<T> late)
    {
        ArgumentNullException.ThrowIfNull(late);
        var next = long.MaxValue;
        foreach (var level in _levels)
        {
            for (var node = level?.Items.First; node is not null; )
            {
                var item = node.Value;
                var following = node.Next;
                if (item.Deadline <= now)
                {
                    Remove(level!, node);
                    if (item.TryTake())
                        late.Add(item);
                }
                else
                {
                    next = Math.Min(next, item.Deadline);
                }
                node = following;
            }
        }
        NextDeadline = next;
    }

    /// <summary>Removes all calls.</summary>
    public void Clear(ICollection<T> taken)
    {
        ArgumentNullException.ThrowIfNull(taken);
        foreach (var level in _levels)
        {
            while (level?.Items.First is { } node)
            {
                Remove(level, node);
                if (node.Value.TryTake())
                    taken.Add(node.Value);
            }
        }
    }

    private void Remove(Level level, LinkedListNode<T> node)
    {
        level.Items.Remove(node);
        level.Rows -= node.Value.Rows;
        Rows -= node.Value.Rows;
        if (--Count == 0)
            NextDeadline = long.MaxValue;
    }

    private sealed class Level
    {
        public LinkedList<T> Items { get; } = new();

        public long Rows { get; set; }
    }
}
