using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>Publishes events to a topic. The grain's key is the topic's name.</summary>
[Alias("oml.ITopicGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Topic)]
public interface ITopicGrain : IGrainWithStringKey
{
    /// <summary>
    /// Appends events atomically. The events are stored durably before the call returns. An event whose ID is already in the topic is
    /// not appended again.
    /// </summary>
    /// <returns>One receipt per event, in order.</returns>
    /// <exception cref="InvalidInputException">
    /// An event exceeds a limit. The error message gives the index of the invalid event.
    /// </exception>
    /// <exception cref="NotFoundException">No such topic.</exception>
    /// <exception cref="OverloadedException">
    /// A consumer group has reached the topic's limit on unconsumed events. Publish the same events again later.
    /// </exception>
    [ClientAccess(Permission.Report, OwnerOnly = true)]
    [Alias("Publish")]
    Task<IReadOnlyList<EventReceipt>> PublishAsync(
        IReadOnlyList<EventMessage> events,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Subscribes a flow to the topic, so that each new event starts a run. The subscription is stored durably before the call
    /// returns. The call has no effect if the flow is already subscribed.
    /// </summary>
    /// <exception cref="NotFoundException">No such topic.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Follow")]
    Task FollowAsync(string flow, CancellationToken cancellationToken);

    /// <summary>Stops triggering a flow for the topic's events.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Forget")]
    Task ForgetAsync(string flow, CancellationToken cancellationToken);
}
