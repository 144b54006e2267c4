namespace OrleansMl.Core.Tracking;

/// <summary>Changes to one run that are stored together or not at all. Storing a batch twice has the same effect as storing it once.</summary>
public sealed record RunBatch
{
    /// <summary>Points to add.</summary>
    public IReadOnlyList<TrackedMetric> Metrics { get; init; } = [];

    /// <summary>Parameters to add. A parameter's value cannot change.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Params { get; init; } = [];

    /// <summary>Tags to set; the last value of a key wins. <see cref="TrackingTags.RunName"/> renames the run.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>Datasets to add; one that the run already has is kept as it is.</summary>
    public IReadOnlyList<DatasetInput> Datasets { get; init; } = [];

    /// <summary>Logged models to link.</summary>
    public IReadOnlyList<RunModelLink> Models { get; init; } = [];

    /// <summary>The new status; null keeps the current one.</summary>
    public TrackedRunStatus? Status { get; init; }

    /// <summary>The new end time; null keeps the current one.</summary>
    public long? EndTime { get; init; }
}
