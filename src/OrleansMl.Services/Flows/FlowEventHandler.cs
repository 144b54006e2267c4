using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Flows;

/// <summary>Triggers flows from topics: one run per event, in partition order. Events that a flow cannot accept yet stay in the topic.</summary>
public sealed class FlowEventHandler(IGrainFactory grains, IProjects projects) : IEventHandler
{
    private const string Prefix = "flow.";
    private const int MaxData = 65_536;

    /// <summary>The name of a flow's consumer group.</summary>
    public static string GroupOf(string flow) => $"{Prefix}{flow}";

    /// <inheritdoc/>
    public bool Handles(ConsumerGroupSnapshot group)
    {
        ArgumentNullException.ThrowIfNull(group);
        return group.Kind is GroupKind.Flow;
    }

    /// <inheritdoc/>
    public int BatchSize(ConsumerGroupSnapshot group) => 1;

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<EventMessage>> HandleAsync(
        ConsumerGroupSnapshot group,
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(group);
        ArgumentNullException.ThrowIfNull(events);
        var name = group.Group[Prefix.Length..];
        projects.Require(name, ResourceUse.Read(ResourceKind.Topic, group.Topic));

        var flow = grains.GetGrain<IFlowGrain>(name);
        foreach (var (partition, position, _, message) in events)
        {
            if (message.Data.Length > MaxData)
                throw new InvalidInputException(
                    $"Event '{message.Id}' is too large to trigger a flow: expected at most {MaxData} bytes of data, got {message.Data.Length} bytes."
                );
            await flow.TakeAsync(
                group.Topic,
                $"{Notices.Topic(group.Topic)}@{partition}-{position}",
                JsonSerializer.Serialize(
                    new FlowRunRequest { Event = Describe(message) },
                    ContractsJson.Options
                ),
                cancellationToken
            );
        }
        return [];
    }

    private static JsonElement Describe(EventMessage message) =>
        JsonSerializer.SerializeToElement(
            new
            {
                id = message.Id,
                key = message.Key,
                type = message.Type,
                data = message.IsJson
                    ? JsonSerializer.Deserialize<JsonElement>(message.Data.Span)
                    : JsonSerializer.SerializeToElement(Encoding.UTF8.GetString(message.Data.Span)),
            },
            ContractsJson.Options
        );
}
