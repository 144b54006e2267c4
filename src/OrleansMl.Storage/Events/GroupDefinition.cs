using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>A consumer group as an edge between topics. Only subscriptions have an output topic.</summary>
internal sealed record GroupDefinition(GroupId Group, string Kind, string? Output)
{
    public static Task<List<GroupDefinition>> ListAsync(
        DbConnection connection,
        CancellationToken token
    ) =>
        connection.QueryAsync(
            "SELECT topic, grp, kind, subscription FROM oml_event_group",
            row => new GroupDefinition(
                new GroupId(row.GetString(0), row.GetString(1)),
                row.GetString(2),
                row.IsDBNull(3)
                    ? null
                    : DatabaseText.Parse<SubscriptionSpec>(row.GetString(3)).Output
            ),
            token
        );

    public static void RequireNoCycle(
        GroupId group,
        string output,
        List<GroupDefinition> definitions
    )
    {
        var reached = new HashSet<string>();
        var open = new Stack<string>([output]);
        while (open.TryPop(out var topic))
        {
            if (topic == group.Topic)
                throw new ConflictException(
                    $"output: predictions published to topic '{output}' would return to topic '{group.Topic}' through other subscriptions, causing an infinite loop."
                );
            if (!reached.Add(topic))
                continue;
            foreach (var other in definitions)
            {
                if (other.Group != group && other.Group.Topic == topic && other.Output is { } next)
                    open.Push(next);
            }
        }
    }
}
