namespace OrleansMl.Core.Tracking;

/// <summary>The attributes of a tracked run. Times are milliseconds since the Unix epoch.</summary>
public sealed record TrackedRunInfo
{
    /// <summary>The ID, which is unique in the cluster; usually 32 lower-case hexadecimal digits.</summary>
    public required string Id { get; init; }

    /// <summary>The ID of the run's experiment. It never changes.</summary>
    public required long ExperimentId { get; init; }

    /// <summary>The project of the run's experiment.</summary>
    public required string Project { get; init; }

    /// <summary>The display name, which the store keeps equal to the tag <see cref="TrackingTags.RunName"/>.</summary>
    public required string Name { get; init; }

    /// <summary>The URI of the run's artifacts; see <see cref="Experiment.ArtifactUriOf"/>.</summary>
    public required string ArtifactUri { get; init; }

    /// <summary>The user that the client named.</summary>
    public string UserId { get; init; } = "";

    /// <summary>The status.</summary>
    public TrackedRunStatus Status { get; init; } = TrackedRunStatus.Running;

    /// <summary>When the run started. It never changes.</summary>
    public required long StartTime { get; init; }

    /// <summary>When the run ended; null if it has not.</summary>
    public long? EndTime { get; init; }

    /// <summary>Whether the run is deleted. It can be restored until it is purged.</summary>
    public bool IsDeleted { get; init; }
}
