using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Stores;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Ranges;

/// <summary>A partition's keys after they were opened.</summary>
internal sealed record OpenedRange(
    RangeSession Session,
    RangeCheckpoint Checkpoint,
    RangeState State,
    LearnerBinding Binding,
    TopicSpec Topic,
    VersionObstacle? Obstacle
);
