using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;

namespace OrleansMl.Bridges.Events;

/// <summary>Commits an incoming bridge's messages to its topic, fenced by the lease on their source.</summary>
internal sealed partial class BridgeInbox(string topic, IConsumerGroups groups, ILogger logger)
{
    /// <summary>Stores events together with the position after them. An event that the topic rejects becomes a dead letter and does not block the others.</summary>
    public async Task CommitAsync(
        PartitionLease lease,
        long position,
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        var next = events[^1].Position + 1;
        try
        {
            await groups.CommitAsync(
                lease,
                new EventCommit(position, next)
                {
                    OutputTopic = topic,
                    Outputs = [.. events.Select(e => e.Message)],
                },
                cancellationToken
            );
        }
        catch (InvalidInputException) when (events.Count > 1)
        {
            foreach (var e in events)
            {
                await CommitAsync(lease, position, [e], cancellationToken);
                position = e.Position + 1;
            }
        }
        catch (InvalidInputException e)
        {
            LogDead(logger, e, lease.Group.Name, lease.Group.Topic, events[0].Position);
            await groups.CommitAsync(
                lease,
                new EventCommit(position, next)
                {
                    Dead = [new FailedEvent(events[0], 1, e.Message)],
                },
                cancellationToken
            );
        }
    }

    /// <summary>Stores a dead letter whose retry was requested.</summary>
    public async Task RetryAsync(
        PartitionLease lease,
        long position,
        LoggedEvent letter,
        CancellationToken cancellationToken
    )
    {
        var commit = new EventCommit(position, position);
        try
        {
            await groups.CommitAsync(
                lease,
                commit with
                {
                    OutputTopic = topic,
                    Outputs = [letter.Message],
                    Retried = [letter.Position],
                },
                cancellationToken
            );
        }
        catch (InvalidInputException e)
        {
            await groups.CommitAsync(
                lease,
                commit with
                {
                    Dead = [new FailedEvent(letter, 2, e.Message)],
                },
                cancellationToken
            );
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Bridge {Bridge} could not import the message with sequence number {Sequence}. The message is now a dead letter of topic {Source}."
    )]
    private static partial void LogDead(
        ILogger logger,
        Exception error,
        string bridge,
        string source,
        long sequence
    );
}
