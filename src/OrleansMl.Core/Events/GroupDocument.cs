using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Core.Events;

/// <summary>The requested definition of a consumer group.</summary>
/// <param name="Kind">The kind of consumer.</param>
/// <param name="Subscription">For a subscription, how its events are processed.</param>
public sealed record GroupDocument(
    GroupKind Kind,
    ConsumerGroupSpec Spec,
    SubscriptionSpec? Subscription = null
)
{
    /// <summary>For a learner, what it learns.</summary>
    public LearnerSpec? Learner { get; init; }
}
