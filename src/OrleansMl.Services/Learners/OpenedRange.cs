using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Learners;

namespace OrleansMl.Services.Learners;

/// <summary>A partition's keys after they were opened.</summary>
internal sealed record OpenedRange(
    RangeSession Session,
    RangeCheckpoint Checkpoint,
    RangeState State,
    LearnerBinding Binding,
    TopicSpec Topic,
    VersionObstacle? Obstacle
);
