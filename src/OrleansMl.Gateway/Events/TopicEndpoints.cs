using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Events;

/// <summary>Endpoints to create, publish to and read topics.</summary>
internal static class TopicEndpoints
{
    private const int MaxWaitSeconds = 60;
    private const int DefaultPage = 100;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var topics = routes
            .MapGroup("/api/v1/topics")
            .InArea("Events")
            .Needs(OperationAccess.ReadTopics)
            .On(ResourceKind.Topic, "topic");
        topics.MapGet("", ListAsync).FiltersByProject().WithSummary("List topics");
        topics
            .MapGet("/{topic}", (string topic, IEventLog log, HttpContext context) =>
                log.GetTopicAsync(topic, context.RequestAborted)
            )
            .WithSummary("Show a topic");
        topics
            .MapPut("/{topic}", PutAsync)
            .Needs(Permission.Operate, ModelScope.All)
            .Audited("topic.put", "topic", "topic")
            .WithSummary("Create a topic or update its retention settings")
            .Accepts<TopicSpec>("application/json");
        topics
            .MapDelete("/{topic}", async (string topic, HttpContext context) =>
            {
                await DeletionEndpoints.DeleteIfExistsAsync(
                    context,
                    new(DeletionKinds.Topic, topic)
                );
                return TypedResults.NoContent();
            })
            .Needs(Permission.Operate, ModelScope.All)
            .Audited("topic.delete", "topic", "topic")
            .WithSummary("Delete a topic and its events");
        topics
            .MapPost("/{topic}/events", PublishAsync)
            .Needs(Permission.Report, ModelScope.All)
            .OwnerOnly()
            .WithSummary("Publish events atomically; they are durable when the response is sent")
            .WithName("publishEvents")
            .Accepts<PublishRequest>("application/json");
        topics
            .MapGet("/{topic}/events", ReadAsync)
            .WithSummary("Read events from a position, optionally waiting until one arrives")
            .TakesQuery(
                "from",
                "Where to start reading: 'earliest', 'latest', a time (ISO 8601) or one position per partition. Default: earliest."
            )
            .TakesQuery("limit", "Maximum number of events.", JsonSchemaType.Integer)
            .TakesQuery(
                "waitSeconds",
                "Seconds to wait for the first event; default 0.",
                JsonSchemaType.Integer
            );
        topics
            .MapGet(
                "/{topic}/events/stream",
                (string topic, EventReading reading, HttpContext context) =>
                    reading.StreamAsync(
                        context,
                        topic,
                        context.Request.Headers["Last-Event-ID"].ToString() is { Length: > 0 } last
                            ? last
                            : QueryReading.Text(context.Request, "from") ?? "latest"
                    )
            )
            .WithSummary("Follow a topic as Server-Sent Events")
            .WithName("followTopic")
            .TakesQuery(
                "from",
                "Where to start reading: 'earliest', 'latest', a time (ISO 8601) or one position per partition. Default: latest."
            )
            .TakesHeader("Last-Event-ID", "The position from which an interrupted stream resumes.")
            .Produces<EventRecord>(StatusCodes.Status200OK, "text/event-stream");
    }

    private static async Task<TopicList> ListAsync(IEventLog log, HttpContext context)
    {
        var visible = Caller.Visible(context, ResourceKind.Topic);
        var topics = await log.ListTopicsAsync(context.RequestAborted);
        return new TopicList
        {
            Topics = [.. topics.Where(topic => visible?.Includes(topic.Name) != false)],
        };
    }

    private static async Task<TopicSnapshot> PutAsync(
        string topic,
        IEventLog log,
        HttpContext context
    )
    {
        var spec = await EventDocuments.ReadAsync<TopicSpec>(context);
        return await log.PutTopicAsync(topic, spec, context.RequestAborted);
    }

    private static async Task<PublishResponse> PublishAsync(
        string topic,
        IEventLog log,
        HttpContext context
    )
    {
        var events = await ReadEventsAsync(context);
        var receipts = await log.PublishAsync(topic, events, context.RequestAborted);
        return new PublishResponse { Receipts = receipts };
    }

    private static async ValueTask<IReadOnlyList<EventMessage>> ReadEventsAsync(HttpContext context)
    {
        RequestBodies.RequireJson(context.Request);
        using var body = await RequestBodies.ReadAsync(
            context,
            context.Options.MaxBodyBytes,
            nameof(GatewayOptions.MaxBodyBytes),
            BodyContent.Rows
        );
        return PublishBody.Read(body.Span);
    }

    private static async Task<EventPage> ReadAsync(
        string topic,
        EventReading reading,
        HttpContext context
    ) =>
        await reading.ReadAsync(
            topic,
            QueryReading.Text(context.Request, "from") ?? "earliest",
            QueryReading.Integer(context.Request, "limit", DefaultPage, 1, EventChecks.MaxBatch),
            TimeSpan.FromSeconds(
                QueryReading.Integer(context.Request, "waitSeconds", 0, 0, MaxWaitSeconds)
            ),
            context.RequestAborted
        );
}
