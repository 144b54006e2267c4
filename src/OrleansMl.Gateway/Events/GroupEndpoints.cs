using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Events;

namespace OrleansMl.Gateway.Events;

/// <summary>Endpoints for consumer groups and subscriptions: define, pause, seek, and dead letters.</summary>
internal static class GroupEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var topic = routes
            .MapGroup("/api/v1/topics/{topic}")
            .InArea("Events")
            .Needs(OperationAccess.ReadTopics)
            .On(ResourceKind.Topic, "topic")
            .OwnerOnly();
        topic
            .MapGet("/groups", async (string topic, IConsumerGroups groups, HttpContext context) =>
                new ConsumerGroupList
                {
                    Groups = await groups.ListAsync(topic, context.RequestAborted),
                }
            )
            .WithSummary("List a topic's consumer groups, including subscriptions and bridges");
        topic
            .MapPut("/groups/{group}", PutGroupAsync)
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("group.put", "group", "group")
            .WithSummary("Create or update a group of external consumers")
            .Accepts<ConsumerGroupSpec>("application/json");
        topic
            .MapPut("/subscriptions/{group}", PutSubscriptionAsync)
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("subscription.put", "subscription", "group")
            .WithSummary("Subscribe a model to make a prediction for each event of the topic")
            .Accepts<SubscriptionSpec>("application/json", "application/yaml");
        // Both share the lifecycle routes; only their definitions differ.
        foreach (var what in new[] { "groups", "subscriptions" })
            MapLife(topic.MapGroup($"/{what}/{{group}}"));
        ConsumerEndpoints.Map(topic.MapGroup("/groups/{group}"));
    }

    private static void MapLife(RouteGroupBuilder group)
    {
        group
            .MapGet("", GetAsync)
            .WithSummary("Show a consumer group's status: lag, position, owners, dead letters");
        group
            .MapDelete(
                "",
                async (string topic, string group, IConsumerGroups groups, HttpContext context) =>
                {
                    await groups.DeleteAsync(new(topic, group), context.RequestAborted);
                    return TypedResults.NoContent();
                }
            )
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("group.delete", "group", "group")
            .WithSummary("Delete a consumer group and its dead letters");
        group
            .MapPost("/pause", PauseAsync)
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("group.pause", "group", "group")
            .WithSummary("Pause delivery to a consumer group")
            .Accepts<PauseRequest>("application/json");
        group
            .MapPost(
                "/resume",
                (string topic, string group, IConsumerGroups groups, HttpContext context) =>
                    groups.SetPausedAsync(
                        new(topic, group),
                        paused: false,
                        "",
                        context.RequestAborted
                    )
            )
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("group.resume", "group", "group")
            .WithSummary("Resume delivery from the group's current position")
            .TakesNoBody();
        group
            .MapPost("/seek", SeekAsync)
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("group.seek", "group", "group")
            .WithSummary("Move a consumer group to a given position or time")
            .Accepts<SeekRequest>("application/json");
        group
            .MapGet("/dead", ListDeadAsync)
            .WithSummary("List a consumer group's dead letters, oldest first")
            .TakesPage();
        group
            .MapPost("/dead/retry", RetryDeadAsync)
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("group.dead.retry", "group", "group")
            .WithSummary("Retry dead letters")
            .Accepts<DeadLetterSelection>("application/json");
        group
            .MapPost("/dead/discard", DiscardDeadAsync)
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited("group.dead.discard", "group", "group")
            .WithSummary("Remove dead letters")
            .Accepts<DeadLetterSelection>("application/json");
    }

    private static async Task<ConsumerGroupSnapshot> GetAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        SubscriptionVersions versions,
        HttpContext context
    ) =>
        await versions.WithWarningAsync(
            await groups.GetAsync(new(topic, group), context.RequestAborted),
            context.RequestAborted
        );

    private static async Task<ConsumerGroupSnapshot> PutGroupAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        HttpContext context
    ) =>
        await groups.PutAsync(
            new(topic, group),
            new GroupDocument(
                GroupKind.Consumer,
                await EventDocuments.ReadAsync<ConsumerGroupSpec>(context)
            ),
            context.RequestAborted
        );

    private static async Task<ConsumerGroupSnapshot> PutSubscriptionAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        IProjects projects,
        HttpContext context
    )
    {
        var spec = await EventDocuments.ReadAsync<SubscriptionSpec>(context);
        var consumption = EventChecks.GroupOf(spec);
        // A null name is reported as invalid input by the store.
        if (spec is { Model: not null, Output: not null })
            projects.Require(topic, ResourceUses.Of(spec));

        return await groups.PutAsync(
            new(topic, group),
            new GroupDocument(GroupKind.Subscription, consumption, spec),
            context.RequestAborted
        );
    }

    private static async Task<ConsumerGroupSnapshot> PauseAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<PauseRequest>(context);
        return await groups.SetPausedAsync(
            new(topic, group),
            paused: true,
            request.Reason ?? "",
            context.RequestAborted
        );
    }

    private static async Task<ConsumerGroupSnapshot> SeekAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<SeekRequest>(context);
        return await groups.SeekAsync(
            new(topic, group),
            request.Position ?? "",
            request.Recompute,
            context.RequestAborted
        );
    }

    private static async Task<DeadLetterPage> ListDeadAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        HttpContext context
    )
    {
        var (offset, limit) = QueryReading.Page(context.Request);
        var dead = await groups.ListDeadAsync(
            new(topic, group),
            offset,
            limit,
            context.RequestAborted
        );
        return new DeadLetterPage { Letters = [.. dead.Select(EventShapes.Letter)] };
    }

    private static async Task<DeadLetterCount> RetryDeadAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        HttpContext context
    ) =>
        new DeadLetterCount
        {
            Letters = await groups.RetryDeadAsync(
                new(topic, group),
                await SelectedAsync(context),
                context.RequestAborted
            ),
        };

    private static async Task<DeadLetterCount> DiscardDeadAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        HttpContext context
    ) =>
        new DeadLetterCount
        {
            Letters = await groups.DiscardDeadAsync(
                new(topic, group),
                await SelectedAsync(context),
                context.RequestAborted
            ),
        };

    private static async Task<IReadOnlyList<EventPosition>> SelectedAsync(HttpContext context)
    {
        var selection = await RequestBodies.ReadJsonAsync<DeadLetterSelection>(context);
        if (selection.Ids is not { Count: <= EventChecks.MaxBatch })
            throw RequestException.Invalid(
                $"ids: expected at most {EventChecks.MaxBatch} dead letter IDs, got {selection.Ids?.Count}."
            );
        return [.. selection.Ids.Select(EventPosition.Parse)];
    }
}
