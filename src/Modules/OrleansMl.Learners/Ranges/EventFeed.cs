using OrleansMl.Core.Events;
using OrleansMl.Learners.Stores;
using OrleansMl.Storage.Events;

namespace OrleansMl.Learners.Ranges;

/// <summary>
/// Supplies a partition's events in batches. One query fetches several batches, because planning it costs the database more than reading a
/// batch. They stay compressed until their turn. Not thread-safe.
/// </summary>
/// <param name="maxBatchEvents">At least the events of one block.</param>
internal sealed class EventFeed(
    RangeSession session,
    IKeyStore store,
    int maxBatchEvents,
    bool withIds
)
{
    // A larger batch would block reads for too long.
    private const int BatchBytes = 280_000;
    private const int BatchesPerPage = 8;
    private const int MinPageSize = 32;
    private const long Nowhere = -1;

    private Queue<IEnumerable<LoggedEvent>> _blocks = [];
    private long _next = Nowhere;
    private int _pageSize = MinPageSize;

    /// <summary>Returns the dead letters that are marked for retry, or else the next events from a position.</summary>
    /// <returns>The end is unlimited if the batch was fetched earlier, since events may have arrived meanwhile.</returns>
    public async ValueTask<(IReadOnlyList<LoggedEvent> Events, bool IsRetry, long End)> ReadAsync(
        long from,
        CancellationToken cancellationToken
    )
    {
        // The fetched events are of use only if the caller has learned the whole previous batch.
        var isFetched = from == _next && _blocks.Count > 0;
        _next = Nowhere;
        if (isFetched)
            return (TakeBatch(), false, long.MaxValue);

        var page = await store.FetchAsync(session, from, _pageSize, withIds, cancellationToken);
        _blocks = new(page.Blocks);
        return page.Retried.Count > 0
            ? (page.Retried, true, page.End)
            : (TakeBatch(), false, page.End);
    }

    private List<LoggedEvent> TakeBatch()
    {
        List<LoggedEvent> events = [];
        var bytes = 0L;
        while (
            bytes < BatchBytes
            && events.Count + EventBlocks.MaxEvents <= maxBatchEvents
            && _blocks.TryDequeue(out var block)
        )
        {
            foreach (var logged in block)
            {
                events.Add(logged);
                bytes += logged.Message.Data.Length + 1;
            }
        }

        if (events.Count == 0)
            return events;

        _next = events[^1].Position + 1;
        var batchSize = (int)Math.Min(BatchBytes * (long)events.Count / bytes, maxBatchEvents);
        _pageSize = Math.Max(MinPageSize, BatchesPerPage * batchSize);
        return events;
    }
}
