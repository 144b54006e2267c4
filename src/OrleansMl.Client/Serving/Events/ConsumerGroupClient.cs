using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Client.Serving.Events;

/// <summary>A client for one consumer group or subscription of a topic. A subscription is a consumer group that sends each event to a model for a prediction.</summary>
public sealed class ConsumerGroupClient : IConsumerGroupClient
{
    private readonly GatewayTransport _transport;
    private readonly string _topic;
    private readonly string _name;
    private readonly string _kind;

    internal ConsumerGroupClient(
        GatewayTransport transport,
        string topic,
        string name,
        bool isSubscription
    )
    {
        _transport = transport;
        _topic = topic;
        _name = name;
        _kind = isSubscription ? "subscriptions" : "groups";
    }

    /// <summary>Creates or updates the consumer group.</summary>
    /// <exception cref="OrleansMlException">A setting is invalid (<c>invalid_input</c>), the topic does not exist (<c>not_found</c>), the name belongs to another kind of group (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<ConsumerGroupSnapshot> PutAsync(
        ConsumerGroupSpec spec,
        CancellationToken cancellationToken = default
    ) =>
        Path("groups", _name)
            .PutAsync<ConsumerGroupSnapshot>(GatewayContent.Json(spec), cancellationToken);

    /// <summary>Creates or updates the subscription.</summary>
    /// <exception cref="OrleansMlException">A setting is invalid (<c>invalid_input</c>), a topic does not exist (<c>not_found</c>), the name is taken or subscriptions would form a cycle (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<ConsumerGroupSnapshot> PutAsync(
        SubscriptionSpec spec,
        CancellationToken cancellationToken = default
    ) => PutSubscriptionAsync(GatewayContent.Json(spec), cancellationToken);

    /// <summary>Creates or updates the subscription from a YAML document.</summary>
    /// <exception cref="OrleansMlException">The method throws the same errors as <see cref="PutAsync(SubscriptionSpec, CancellationToken)"/>.</exception>
    public Task<ConsumerGroupSnapshot> PutAsync(
        string yaml,
        CancellationToken cancellationToken = default
    ) => PutSubscriptionAsync(GatewayContent.Yaml(yaml), cancellationToken);

    /// <summary>Gets the consumer group's current state.</summary>
    /// <exception cref="OrleansMlException">The consumer group does not exist, or the cluster did not respond.</exception>
    public Task<ConsumerGroupSnapshot> GetAsync(CancellationToken cancellationToken = default) =>
        Path().GetAsync<ConsumerGroupSnapshot>(cancellationToken);

    /// <summary>Lists all consumer groups of the topic, sorted by name.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task<IReadOnlyList<ConsumerGroupSnapshot>> SiblingsAsync(
        CancellationToken cancellationToken = default
    ) => (await Path("groups").GetAsync<ConsumerGroupList>(cancellationToken)).Groups;

    /// <summary>Deletes the consumer group and its dead letters (events whose processing failed).</summary>
    /// <exception cref="OrleansMlException">The cluster did not respond.</exception>
    public async Task DeleteAsync(CancellationToken cancellationToken = default)
    {
        await Path().DeleteAsync(cancellationToken);
    }

    /// <summary>Pauses the delivery of events until the consumer group is resumed.</summary>
    /// <exception cref="OrleansMlException">The consumer group does not exist, or the cluster did not respond.</exception>
    public Task<ConsumerGroupSnapshot> PauseAsync(
        string reason = "",
        CancellationToken cancellationToken = default
    ) =>
        PostAsync<ConsumerGroupSnapshot>(
            "pause",
            new PauseRequest { Reason = reason },
            cancellationToken
        );

    /// <summary>Resumes the delivery of events from the consumer group's current position.</summary>
    /// <exception cref="OrleansMlException">The consumer group does not exist, or the cluster did not respond.</exception>
    public Task<ConsumerGroupSnapshot> ResumeAsync(CancellationToken cancellationToken = default) =>
        Path().Add("resume").PostAsync<ConsumerGroupSnapshot>(cancellationToken);

    /// <summary>Sets the position in the topic at which the consumer group continues reading.</summary>
    /// <param name="position">
    /// The new position: <c>earliest</c>, <c>latest</c>, a time (ISO 8601), or a comma-separated list of offsets. The list gives the next
    /// offset to read in each partition.
    /// </param>
    /// <param name="recompute">Whether a subscription scores the replayed events again and publishes the predictions as new events.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">
    /// The consumer group does not exist, the position is invalid, or the cluster did not respond. If no response arrives, the client does
    /// not retry, because the change may already have been applied.
    /// </exception>
    public Task<ConsumerGroupSnapshot> SeekAsync(
        string position,
        bool recompute = false,
        CancellationToken cancellationToken = default
    ) =>
        OnceAsync<ConsumerGroupSnapshot>(
            Path().Add("seek"),
            new SeekRequest { Position = position, Recompute = recompute },
            cancellationToken
        );

    /// <summary>Lists the dead letters (events whose processing failed), oldest first.</summary>
    /// <exception cref="OrleansMlException">The cluster did not respond.</exception>
    public async Task<IReadOnlyList<DeadLetter>> DeadAsync(
        int offset = 0,
        int limit = 100,
        CancellationToken cancellationToken = default
    ) =>
        (
            await Path()
                .Add("dead")
                .With("offset", offset)
                .With("limit", limit)
                .GetAsync<DeadLetterPage>(cancellationToken)
        ).Letters;

    /// <summary>Retries failed events (dead letters). Pass no IDs to retry all of them.</summary>
    /// <returns>The number of dead letters affected.</returns>
    /// <exception cref="OrleansMlException">
    /// A dead letter's ID is invalid, or the cluster did not respond. If no response arrives, the client does not retry, because the change
    /// may already have been applied.
    /// </exception>
    public Task<long> RetryDeadAsync(
        IReadOnlyList<string>? ids = null,
        CancellationToken cancellationToken = default
    ) => OnDeadAsync("retry", ids, cancellationToken);

    /// <summary>Discards failed events (dead letters). Pass no IDs to discard all of them.</summary>
    /// <returns>The number of dead letters removed.</returns>
    /// <exception cref="OrleansMlException">
    /// A dead letter's ID is invalid, or the cluster did not respond. If no response arrives, the client does not retry, because the change
    /// may already have been applied.
    /// </exception>
    public Task<long> DiscardDeadAsync(
        IReadOnlyList<string>? ids = null,
        CancellationToken cancellationToken = default
    ) => OnDeadAsync("discard", ids, cancellationToken);

    /// <summary>Fetches events from the partitions assigned to the consumer. Events are redelivered until they are acknowledged.</summary>
    /// <exception cref="OrleansMlException">The consumer group does not exist, or the cluster did not respond.</exception>
    public Task<FetchResponse> FetchAsync(
        FetchRequest request,
        CancellationToken cancellationToken = default
    ) => PostAsync<FetchResponse>("fetch", request, cancellationToken);

    /// <summary>Acknowledges processed events.</summary>
    /// <exception cref="OrleansMlException">Another consumer owns the partition (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<ConsumerGroupSnapshot> AckAsync(
        AckRequest request,
        CancellationToken cancellationToken = default
    ) => PostAsync<ConsumerGroupSnapshot>("ack", request, cancellationToken);

    /// <summary>Reports that processing an event failed.</summary>
    /// <exception cref="OrleansMlException">
    /// Another consumer owns the partition (<c>conflict</c>), or the cluster did not respond. If no response arrives, the client does not
    /// retry, because the change may already have been applied.
    /// </exception>
    public Task<NackResponse> NackAsync(
        NackRequest request,
        CancellationToken cancellationToken = default
    ) => OnceAsync<NackResponse>(Path().Add("nack"), request, cancellationToken);

    private Task<ConsumerGroupSnapshot> PutSubscriptionAsync(
        Func<HttpContent> content,
        CancellationToken cancellationToken
    ) => Path("subscriptions", _name).PutAsync<ConsumerGroupSnapshot>(content, cancellationToken);

    private async Task<long> OnDeadAsync(
        string verb,
        IReadOnlyList<string>? ids,
        CancellationToken cancellationToken
    ) =>
        (
            await OnceAsync<DeadLetterCount>(
                Path().Add("dead", verb),
                new DeadLetterSelection { Ids = ids ?? [] },
                cancellationToken
            )
        ).Letters;

    private Task<T> PostAsync<T>(
        string verb,
        object request,
        CancellationToken cancellationToken
    ) => Path().Add(verb).PostAsync<T>(GatewayContent.Json(request), cancellationToken);

    // Not retried: a retry would count a failure twice or restart work that is already in progress.
    private Task<T> OnceAsync<T>(
        GatewayPath path,
        object request,
        CancellationToken cancellationToken
    ) =>
        _transport.SendAsync<T>(
            path.Call(HttpMethod.Post) with
            {
                Content = GatewayContent.Json(request),
                IsRepeatable = false,
            },
            cancellationToken
        );

    private GatewayPath Path() => Path(_kind, _name);

    private GatewayPath Path(params ReadOnlySpan<string> segments) =>
        _transport.At("api/v1/topics").Add(_topic).Add(segments);
}
