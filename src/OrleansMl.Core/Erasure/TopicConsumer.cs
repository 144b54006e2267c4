using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Core.Erasure;

/// <summary>A subscription or learner of a topic.</summary>
public sealed record TopicConsumer(
    string Topic,
    string Name,
    SubscriptionSpec? Subscription,
    LearnerSpec? Learner
);
