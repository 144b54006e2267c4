using NATS.Client.JetStream;
using NATS.Client.JetStream.Models;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// Finds out which events a stream has already. JetStream itself knows a message again only within the stream's duplicate window,
/// two minutes unless it was set, and a database or a cluster can be away for longer.
/// </summary>
/// <param name="jetStream">The broker.</param>
/// <param name="limit">The most messages looked at, the last ones: what was interrupted is among them unless others publish a lot on the subject.</param>
internal sealed class NatsSentEvents(INatsJSContext jetStream, int limit = 50_000)
{
    private const int Page = 5_000;

    // Clocks differ.
    private static readonly TimeSpan Skew = TimeSpan.FromMinutes(1);

    /// <summary>The ids, as in their headers, of what was published on a subject since some time.</summary>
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
            // A queue's messages are gone once they are taken, and nobody else may look at them.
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

    /// <summary>A consumer for one search, which the server forgets soon after it.</summary>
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
