using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving;

namespace OrleansMl.Gateway.Events;

/// <summary>Reads topics by single request, long poll or stream.</summary>
internal sealed class EventReading(
    IEventLog log,
    IConsumerGroups groups,
    EventSignals signals,
    EventStreams streams,
    ITrafficRandom random,
    TimeProvider time
)
{
    // Polling interval, for notifications lost during a database outage.
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);
    private const int StreamPage = 100;

    /// <summary>Reads events from a position, waiting if there are none yet.</summary>
    public async Task<EventPage> ReadAsync(
        string topic,
        string from,
        int max,
        TimeSpan wait,
        CancellationToken cancellationToken
    )
    {
        var at = await log.ResolveCursorAsync(topic, from, cancellationToken);
        var (events, next) = await WaitAsync(
            topic,
            wait,
            token => log.ReadAsync(topic, at, max, token),
            read => read.Events.Count > 0,
            cancellationToken
        );
        return new EventPage
        {
            Events = [.. events.Select(EventShapes.Record)],
            Next = $"{next with { Watermark = null }}",
            Cursor = $"{next}",
        };
    }

    /// <summary>Streams a topic as Server-Sent Events. Each event's ID is the cursor after it.</summary>
    public async Task StreamAsync(HttpContext context, string topic, string from)
    {
        var stop = context.RequestAborted;
        var at = await log.ResolveCursorAsync(topic, from, stop);

        // A cursor that does not fit the topic must fail before the response starts.
        (_, at) = await log.ReadAsync(topic, at, max: 0, stop);
        using var stream = streams.Open(context);
        await stream.StartAsync(stop);
        try
        {
            while (!stop.IsCancellationRequested)
            {
                var (events, next) = await WaitAsync(
                    topic,
                    stream.Heartbeat,
                    token => log.ReadAsync(topic, at, StreamPage, token),
                    read => read.Events.Count > 0,
                    stop
                );

                // The stream ends when the topic is no longer shared with the caller.
                Caller.Require(context, ResourceKind.Topic, topic);
                if (events.Count == 0)
                    await stream.WriteHeartbeatAsync(stop);

                // After a rollback, a page can begin before the cursor, also in partitions whose events come later.
                var passed = at with { Next = FindStart(events, next) };
                foreach (var e in events)
                {
                    passed = passed.After(e);
                    await stream.WriteEventAsync("event", EventShapes.Record(e), stop, $"{passed}");
                }
                at = next;
            }
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            await stream.WriteEventAsync("error", ErrorResult.Of(e).Body, stop);
        }
    }

    /// <summary>Fetches events for an external consumer, waiting if there are none.</summary>
    public Task<FetchResponse> FetchAsync(
        GroupId id,
        FetchRequest request,
        CancellationToken cancellationToken
    ) =>
        WaitAsync(
            id.Topic,
            TimeSpan.FromSeconds(request.WaitSeconds),
            token => FetchOnceAsync(id, request, token),
            answer => answer.Partitions.Count > 0,
            cancellationToken
        );

    public static void RequireConsumer(ConsumerGroupSnapshot group)
    {
        if (group.Kind != GroupKind.Consumer)
            throw new ConflictException(
                $"Group '{group.Group}' of topic '{group.Topic}' is reserved for the cluster's own use (kind: {group.Kind}). Create a separate consumer group."
            );
    }

    private static long[] FindStart(IReadOnlyList<LoggedEvent> events, TopicPosition end)
    {
        var start = end.Next.ToArray();
        foreach (var first in events.DistinctBy(e => e.Partition))
            start[first.Partition] = first.Position;
        return start;
    }

    private async Task<FetchResponse> FetchOnceAsync(
        GroupId id,
        FetchRequest request,
        CancellationToken cancellationToken
    )
    {
        var group = await groups.GetAsync(id, cancellationToken);
        RequireConsumer(group);
        var leases = await groups.AcquireAsync(
            id,
            request.Consumer,
            TimeSpan.FromSeconds(group.Spec.LeaseSeconds),
            cancellationToken
        );
        var fetched = new List<FetchedPartition>();
        var left = request.Max;
        var waiting = leases.Count(IsWaiting);
        // Start at a random partition, or the last would starve when partitions outnumber the events requested.
        var first = (int)(random.NextUnit() * leases.Count);
        foreach (var lease in leases.Skip(first).Concat(leases.Take(first)))
        {
            if (left <= 0)
                break;
            var share = Math.Max(1, left / Math.Max(1, waiting));
            if (IsWaiting(lease))
                waiting--;
            var batch = await groups.FetchAsync(lease, share, cancellationToken);
            if (batch.Events.Count + batch.Retried.Count == 0)
                continue;
            left -= batch.Events.Count + batch.Retried.Count;
            fetched.Add(
                new FetchedPartition
                {
                    Partition = lease.Partition,
                    Fence = lease.Fence,
                    Events = [.. batch.Events.Select(EventShapes.Record)],
                    Retried = [.. batch.Retried.Select(EventShapes.Record)],
                }
            );
        }
        return new FetchResponse { Partitions = fetched };

        bool IsWaiting(PartitionLease lease) => group.Partitions[lease.Partition].Lag > 0;
    }

    private async Task<T> WaitAsync<T>(
        string topic,
        TimeSpan wait,
        Func<CancellationToken, Task<T>> look,
        Func<T, bool> isEnough,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var signal = signals.NextAsync(topic);
            var seen = await look(cancellationToken);
            var left = wait - time.GetElapsedTime(started);
            if (isEnough(seen) || left <= TimeSpan.Zero)
                return seen;
            await TimedWait.ForAsync(
                signal,
                left < PollInterval ? left : PollInterval,
                time,
                cancellationToken
            );
        }
    }
}
