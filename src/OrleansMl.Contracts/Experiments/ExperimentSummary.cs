namespace OrleansMl.Contracts.Experiments;

/// <summary>A named group of runs.</summary>
public sealed record ExperimentSummary
{
    /// <summary>The ID by which MLflow's clients know the experiment.</summary>
    public required string Id { get; init; }

    /// <summary>The full name, with the project's prefix.</summary>
    public required string Name { get; init; }

    /// <summary>When the experiment was created.</summary>
    public required DateTimeOffset CreatedAt { get; init; }
}
