namespace OrleansMl.Contracts.Experiments;

/// <summary>A summary of an experiment, which is a named group of runs.</summary>
public sealed record ExperimentSummary
{
    /// <summary>The ID that MLflow clients use for the experiment.</summary>
    public required string Id { get; init; }

    /// <summary>The experiment's full name, including the prefix that names its project.</summary>
    public required string Name { get; init; }

    /// <summary>When the experiment was created.</summary>
    public required DateTimeOffset CreatedAt { get; init; }
}
