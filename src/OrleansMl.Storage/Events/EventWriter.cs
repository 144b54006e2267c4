using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Commits the events of a topic's concurrent publishers together (ADR 0048). Thread-safe.</summary>
internal sealed class EventWriter(
    Database database,
    EventAppender appender,
    EventNotifier notifier,
    TimeProvider time
)
{
    // Together they bound how long a group holds its locks: it has at most 4 MiB, or some 4,000 small events.
    private const int MaxGroupBytes = 4 << 20;
    private const int BytesPerEvent = 1 << 10;

    private readonly GroupedWrites<string, IReadOnlyList<EventMessage>, AppendRequest> _writes =
        new(database, time, "publish events", MaxGroupBytes, appender.AppendGroupAsync)
        {
            OnCommitted = (topic, requests) => notifier.Notify(topic, FindAppended(requests)),
        };

    public async Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(events);
        var size = events.Sum(message => BytesPerEvent + (message?.Data.Length ?? 0L));
        var request = await EventIdRaceException.RetryAsync(() =>
            _writes.WriteAsync(topic, events, size, cancellationToken)
        );

        var receipts = request.GetReceiptsOrThrow();
        EventTelemetry.Published.Add(
            receipts.Count(receipt => !receipt.Duplicate),
            EventTelemetry.Tag("topic", topic)
        );
        return receipts;
    }

    /// <summary>Returns null if there is a duplicate, which an attempt with an unconfirmed commit may have stored just now.</summary>
    private static List<LoggedEvent>? FindAppended(AppendRequest[] requests) =>
        Array.TrueForAll(requests, request => request.Appended.Count == request.Receipts.Length)
            ? [.. requests.SelectMany(request => request.Appended)]
            : null;
}
