using System.Runtime.CompilerServices;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Client.Serving.Events;

/// <summary>Creates topics, and publishes, reads and streams their events.</summary>
public sealed class TopicsClient : ITopicsClient
{
    private readonly GatewayTransport _transport;

    internal TopicsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Returns a client for one of a topic's consumer groups. Use it to configure the group and to receive events.</summary>
    public ConsumerGroupClient Group(string topic, string group) =>
        new(_transport, topic, group, isSubscription: false);

    /// <summary>Returns a client for a topic's subscription.</summary>
    public ConsumerGroupClient Subscription(string topic, string name) =>
        new(_transport, topic, name, isSubscription: true);

    /// <summary>Returns a client for a topic's learner, which learns for each key.</summary>
    public LearnerClient Learner(string topic, string name) => new(_transport, topic, name);

    /// <summary>Lists all topics, sorted by name.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task<IReadOnlyList<TopicSnapshot>> ListAsync(
        CancellationToken cancellationToken = default
    ) => (await _transport.At("api/v1/topics").GetAsync<TopicList>(cancellationToken)).Topics;

    /// <summary>Gets a topic.</summary>
    /// <exception cref="OrleansMlException">The topic does not exist, or the cluster did not respond.</exception>
    public Task<TopicSnapshot> GetAsync(
        string topic,
        CancellationToken cancellationToken = default
    ) => Path(topic).GetAsync<TopicSnapshot>(cancellationToken);

    /// <summary>Creates a topic, or changes its retention.</summary>
    /// <exception cref="OrleansMlException">A value is out of range (<c>invalid_input</c>), the topic exists with a different number of partitions (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<TopicSnapshot> PutAsync(
        string topic,
        TopicSpec? spec = null,
        CancellationToken cancellationToken = default
    ) =>
        Path(topic)
            .PutAsync<TopicSnapshot>(
                GatewayContent.Json(spec ?? TopicSpec.Default),
                cancellationToken
            );

    /// <summary>Deletes a topic and its events.</summary>
    /// <exception cref="OrleansMlException">A consumer group still uses the topic (<c>conflict</c>), or the cluster did not respond.</exception>
    public async Task DeleteAsync(string topic, CancellationToken cancellationToken = default)
    {
        await Path(topic).DeleteAsync(cancellationToken);
    }

    /// <summary>
    /// Publishes events atomically. The events are stored durably before the method returns. The client generates an ID for each event that
    /// has no ID. Retries reuse the event IDs, so each event is stored only once.
    /// </summary>
    /// <param name="topic">The topic.</param>
    /// <param name="events">The events to publish, 1 to 1,000.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the events may already have been appended.</param>
    /// <returns>One receipt per event, in input order.</returns>
    /// <exception cref="OrleansMlException">
    /// An event is invalid (<c>invalid_input</c>), the topic does not exist (<c>not_found</c>), the topic's consumers are too far behind
    /// (<c>overloaded</c>), or the cluster did not respond.
    /// </exception>
    public async Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        IReadOnlyList<EventRequest> events,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(events);
        var request = new PublishRequest
        {
            Events =
            [
                .. events.Select(e =>
                    e.Id is null
                        ? e with
                        {
                            Id = CommandId.New(_transport.Options.TimeProvider),
                        }
                        : e
                ),
            ],
        };
        var response = await Path(topic)
            .Add("events")
            .PostAsync<PublishResponse>(GatewayContent.Json(request), cancellationToken);
        return response.Receipts;
    }

    /// <summary>Reads events starting at a position.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="from">
    /// The position at which to start reading: <c>earliest</c>, <c>latest</c>, a time (ISO 8601), or the <see cref="EventPage.Cursor"/> value
    /// of the previous page.
    /// </param>
    /// <param name="limit">The maximum number of events to return, 1 to 1,000.</param>
    /// <param name="waitSeconds">The number of seconds to wait if no event is available, 0 to 60.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The topic does not exist, the position is invalid, or the cluster did not respond.</exception>
    public Task<EventPage> ReadAsync(
        string topic,
        string from = "earliest",
        int limit = 100,
        int waitSeconds = 0,
        CancellationToken cancellationToken = default
    ) =>
        Path(topic)
            .Add("events")
            .With("from", from)
            .With("limit", limit)
            .With("waitSeconds", waitSeconds)
            .GetAsync<EventPage>(cancellationToken);

    /// <summary>Streams a topic's events. If the connection breaks, the stream resumes where it stopped, so each event is delivered once.</summary>
    /// <exception cref="OrleansMlException">
    /// The topic does not exist, or the connection failed <see cref="OrleansMlClientOptions.MaxRetries"/> times in a row without delivering
    /// an event.
    /// </exception>
    public async IAsyncEnumerable<EventRecord> FollowAsync(
        string topic,
        string from = "latest",
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        // Resolve "latest" or a timestamp once, not on every reconnect.
        var start = await ReadAsync(topic, from, 1, 0, cancellationToken);
        foreach (var e in start.Events)
            yield return e;
        var events = ServerSentEventReader.FollowAsync(
            _transport,
            Path(topic).Add("events", "stream").With("from", start.Cursor).Get(),
            resumes: true,
            error => error.Code is OrleansMlErrorCodes.NotFound,
            cancellationToken
        );
        await foreach (var (stream, item) in events)
            yield return stream.Parse<EventRecord>(item);
    }

    private GatewayPath Path(string topic) => _transport.At("api/v1/topics").Add(topic);

    ILearnerClient ITopicsClient.Learner(string topic, string name) => Learner(topic, name);

    IConsumerGroupClient ITopicsClient.Group(string topic, string group) => Group(topic, group);

    IConsumerGroupClient ITopicsClient.Subscription(string topic, string name) =>
        Subscription(topic, name);
}
