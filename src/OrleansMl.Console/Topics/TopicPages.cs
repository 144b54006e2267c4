using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Topics;

/// <summary>The pages of topics and their consumer groups. As in the API, sharing a topic does not share its groups.</summary>
internal static class TopicPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGroup("/learners")
            .Needs(OperationAccess.ReadTopics)
            .On(ResourceKind.Topic, "topic")
            .MapGet("/", context => Page.WriteAsync<LearnerList>(context))
            .FiltersByProject();

        var topics = pages
            .MapGroup("/topics")
            .Needs(OperationAccess.ReadTopics)
            .On(ResourceKind.Topic, "topic");
        topics.MapGet("/", context => Page.WriteAsync<TopicList>(context)).FiltersByProject();
        topics.MapGet("/{topic}", (string topic, HttpContext context) =>
            Page.WriteAsync<TopicView>(
                context,
                new() { [nameof(TopicView.Name)] = QueryReading.Name(topic, "topic") }
            )
        );

        var groups = topics.MapGroup("/{topic}/groups/{group}").OwnerOnly();
        groups.MapGet("", (string topic, string group, HttpContext context) =>
            Page.WriteAsync<GroupView>(
                context,
                new() { [nameof(GroupView.Id)] = IdOf(topic, group) }
            )
        );
        MapChange(groups, "pause", (store, id, _, context) =>
            store.SetPausedAsync(
                id,
                paused: true,
                $"Paused by {Caller.Name(context)}.",
                context.RequestAborted
            )
        );
        MapChange(groups, "resume", (store, id, _, context) =>
            store.SetPausedAsync(id, paused: false, "", context.RequestAborted)
        );
        MapChange(groups, "dead/retry", RetryAsync);
    }

    private static async Task RetryAsync(
        IConsumerGroups store,
        GroupId id,
        IFormCollection form,
        HttpContext context
    )
    {
        EventPosition[] letters = form.TryGetValue("letter", out var letter)
            ? [EventPosition.Parse(letter.ToString())]
            : [];
        var count = await store.RetryDeadAsync(id, letters, context.RequestAborted);
        AuditTrail.AddDetail(context, $"dead letters: {count}");
    }

    private static void MapChange(
        RouteGroupBuilder groups,
        string path,
        Func<IConsumerGroups, GroupId, IFormCollection, HttpContext, Task> change
    ) =>
        groups
            .MapPost(
                $"/{path}",
                async (string topic, string group, IConsumerGroups store, HttpContext context) =>
                {
                    var form = await ConsoleForm.ReadAsync(context);
                    await change(store, IdOf(topic, group), form, context);
                    AuditTrail.AddDetail(context, "from the console");
                    Page.SeeOther(
                        context,
                        $"{ConsoleEndpoints.Root}/topics/{topic}/groups/{group}"
                    );
                }
            )
            .Needs(OperationAccess.ControlConsumerGroup)
            .Audited($"group.{path.Replace('/', '.')}", "group", "group");

    private static GroupId IdOf(string topic, string group) =>
        new(QueryReading.Name(topic, "topic"), QueryReading.Name(group, "group"));
}
