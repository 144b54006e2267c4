using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Client.Serving.Events;

/// <summary>The interface of <see cref="ConsumerGroupClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IConsumerGroupClient
{
    /// <inheritdoc cref="ConsumerGroupClient.PutAsync(ConsumerGroupSpec, CancellationToken)"/>
    Task<ConsumerGroupSnapshot> PutAsync(
        ConsumerGroupSpec spec,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.PutAsync(SubscriptionSpec, CancellationToken)"/>
    Task<ConsumerGroupSnapshot> PutAsync(
        SubscriptionSpec spec,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.PutAsync(string, CancellationToken)"/>
    Task<ConsumerGroupSnapshot> PutAsync(
        string yaml,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.GetAsync"/>
    Task<ConsumerGroupSnapshot> GetAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ConsumerGroupClient.SiblingsAsync"/>
    Task<IReadOnlyList<ConsumerGroupSnapshot>> SiblingsAsync(
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.DeleteAsync"/>
    Task DeleteAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ConsumerGroupClient.PauseAsync"/>
    Task<ConsumerGroupSnapshot> PauseAsync(
        string reason = "",
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.ResumeAsync"/>
    Task<ConsumerGroupSnapshot> ResumeAsync(CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ConsumerGroupClient.SeekAsync"/>
    Task<ConsumerGroupSnapshot> SeekAsync(
        string position,
        bool recompute = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.DeadAsync"/>
    Task<IReadOnlyList<DeadLetter>> DeadAsync(
        int offset = 0,
        int limit = 100,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.RetryDeadAsync"/>
    Task<long> RetryDeadAsync(
        IReadOnlyList<string>? ids = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.DiscardDeadAsync"/>
    Task<long> DiscardDeadAsync(
        IReadOnlyList<string>? ids = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.FetchAsync"/>
    Task<FetchResponse> FetchAsync(
        FetchRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.AckAsync"/>
    Task<ConsumerGroupSnapshot> AckAsync(
        AckRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ConsumerGroupClient.NackAsync"/>
    Task<NackResponse> NackAsync(
        NackRequest request,
        CancellationToken cancellationToken = default
    );
}
