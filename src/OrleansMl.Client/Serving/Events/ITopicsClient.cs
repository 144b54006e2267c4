using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Client.Serving.Events;

/// <summary>The interface of <see cref="TopicsClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface ITopicsClient
{
    /// <inheritdoc cref="TopicsClient.Group"/>
    IConsumerGroupClient Group(string topic, string group);

    /// <inheritdoc cref="TopicsClient.Subscription"/>
    IConsumerGroupClient Subscription(string topic, string name);

    /// <inheritdoc cref="TopicsClient.Learner"/>
    ILearnerClient Learner(string topic, string name);

    /// <inheritdoc cref="TopicsClient.ListAsync"/>
    Task<IReadOnlyList<TopicSnapshot>> ListAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="TopicsClient.GetAsync"/>
    Task<TopicSnapshot> GetAsync(string topic, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="TopicsClient.PutAsync"/>
    Task<TopicSnapshot> PutAsync(
        string topic,
        TopicSpec? spec = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="TopicsClient.DeleteAsync"/>
    Task DeleteAsync(string topic, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="TopicsClient.PublishAsync"/>
    Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        IReadOnlyList<EventRequest> events,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="TopicsClient.ReadAsync"/>
    Task<EventPage> ReadAsync(
        string topic,
        string from = "earliest",
        int limit = 100,
        int waitSeconds = 0,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="TopicsClient.FollowAsync"/>
    IAsyncEnumerable<EventRecord> FollowAsync(
        string topic,
        string from = "latest",
        CancellationToken cancellationToken = default
    );
}
