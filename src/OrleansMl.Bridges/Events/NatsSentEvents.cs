using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// Finds the events that a stream already contains. JetStream deduplicates only within its duplicate window (two minutes by default), and a
/// database or cluster outage can last longer.
/// </summary>
/// <param name="limit">The maximum number of recent messages to scan. They include the interrupted batch unless others publish heavily on the subject.</param>
internal sealed class NatsSentEvents(INatsJSContext jetStream, int limit = 50_000)
{
    private const int Page = 5_000;

    // Allows for clock skew.
    private static readonly TimeSpan Skew = TimeSpan.FromMinutes(1);

    /// <summary>Returns the header IDs of the messages published on a subject since the given time.</summary>
    public async Task<IReadOnlySet<string>> FindAsync(
        string subject,
        DateTimeOffset since,
        CancellationToken cancellationToken
    )
    {
        var ids = new HashSet<string>();
        await foreach (var name in jetStream.ListStreamNamesAsync(subject, cancellationToken))
        {
            var stream = await jetStream.GetStreamAsync(name, cancellationToken: cancellationToken);
            // Work-queue streams delete consumed messages and allow no second consumer.
            if (stream.Info.Config.Retention == StreamConfigRetention.Workqueue)
                continue;
            var consumer = await stream.CreateOrUpdateConsumerAsync(
                Search(subject, ConsumerConfigDeliverPolicy.ByStartTime, since - Skew, 0),
                cancellationToken
            );
            if ((long)consumer.Info.NumPending > limit)
                consumer = await stream.CreateOrUpdateConsumerAsync(
                    Search(
                        subject,
                        ConsumerConfigDeliverPolicy.ByStartSequence,
                        default,
                        (ulong)Math.Max(1, (long)stream.Info.State.LastSeq - limit + 1)
                    ),
                    cancellationToken
                );
            while (await ReadAsync(consumer, ids, cancellationToken))
                continue;
        }
        return ids;
    }

    /// <summary>Configures a short-lived consumer for one scan.</summary>
    private static ConsumerConfig Search(
        string subject,
        ConsumerConfigDeliverPolicy policy,
        DateTimeOffset time,
        ulong sequence
    ) =>
        new()
        {
            Name = $"orleansml-search-{Guid.NewGuid():N}",
            AckPolicy = ConsumerConfigAckPolicy.None,
            DeliverPolicy = policy,
            OptStartTime = time,
            OptStartSeq = sequence,
            FilterSubject = subject,
            HeadersOnly = true,
            MemStorage = true,
            InactiveThreshold = TimeSpan.FromSeconds(10),
        };

    private static async Task<bool> ReadAsync(
        INatsJSConsumer consumer,
        HashSet<string> ids,
        CancellationToken cancellationToken
    )
    {
        var any = false;
        await foreach (
            var message in consumer.FetchNoWaitAsync<byte[]>(
                new NatsJSFetchOpts { MaxMsgs = Page },
                cancellationToken: cancellationToken
            )
        )
        {
            any = true;
            // Another publisher's message is none of our events, whatever its id.
            if (
                message.Headers is { } headers
                && headers.ContainsKey(NatsForwarder.EncodedHeader)
                && headers.TryGetLastValue(NatsForwarder.IdHeader, out var id)
            )
                ids.Add(id);
        }
        return any;
    }
}
