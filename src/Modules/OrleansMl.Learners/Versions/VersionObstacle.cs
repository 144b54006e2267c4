using OrleansMl.Learners.Control;

namespace OrleansMl.Learners.Versions;

/// <summary>Why a partition does not follow a version.</summary>
/// <param name="Reason">Null if the partition has no keys, and only waits for the others.</param>
/// <param name="Candidate">The version, if suitable events are all that is missing.</param>
internal sealed record VersionObstacle(
    int Version,
    string? Reason,
    LearnerBinding? Candidate = null
)
{
    /// <summary>The candidate's new inputs, if it accepts rows without them but no event has any.</summary>
    public string[]? Absent { get; init; }
}
