using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>
/// A copy of a long queue, stored next to <see cref="WorkPoolState"/> and rewritten only occasionally. The pool's state refers to the
/// copy's entries by ticket instead of repeating them, so that a write does not grow with the queue.
/// </summary>
/// <remarks>
/// A new copy is always the queue of a state that has just been persisted. It therefore contains every entry that this state refers
/// to, and a crash between the two writes loses nothing.
/// </remarks>
internal sealed record QueueBacklog
{
    private const int MinEntries = 32;

    /// <summary>The entries, in ticket order.</summary>
    public IReadOnlyList<QueuedWork> Queue { get; init; } = [];

    /// <summary>Returns whether a new copy is due: once the entries that the current copy lacks have cost as much as a new one would.</summary>
    /// <param name="written">The number of entries written with the pool's state since the last copy.</param>
    /// <param name="queued">The length of the queue.</param>
    public static bool IsDue(long written, int queued) => queued >= MinEntries && written > queued;

    /// <summary>Returns the entries that a state refers to.</summary>
    public IEnumerable<QueuedWork> Select(IReadOnlyList<TicketRange> ranges)
    {
        var next = 0;
        foreach (var range in ranges)
        {
            for (; next < Queue.Count && Queue[next].Ticket <= range.Last; next++)
            {
                if (Queue[next].Ticket >= range.First)
                    yield return Queue[next];
            }
        }
    }

    /// <summary>Splits a queue, given in ticket order, into the entries that this copy has unchanged and all others.</summary>
    public (List<TicketRange> Unchanged, List<QueuedWork> Others) Split(
        IEnumerable<QueuedWork> queue
    )
    {
        List<TicketRange> unchanged = [];
        List<QueuedWork> others = [];
        var next = 0;
        foreach (var entry in queue)
        {
            while (next < Queue.Count && Queue[next].Ticket < entry.Ticket)
                next++;

            if (next == Queue.Count || !ReferenceEquals(Queue[next], entry))
                others.Add(entry);
            else if (unchanged is [.., var last] && last.Last + 1 == entry.Ticket)
                unchanged[^1] = last with { Last = entry.Ticket };
            else
                unchanged.Add(new TicketRange(entry.Ticket, entry.Ticket));
        }
        return (unchanged, others);
    }
}
