namespace OrleansMl.Contracts.Experiments;

/// <summary>A run that an MLflow client logged, or one of the cluster's own training runs, searches and trials.</summary>
public sealed record ExperimentRun
{
    /// <summary>The ID by which MLflow's clients know the run.</summary>
    public required string Id { get; init; }

    /// <summary>The display name.</summary>
    public required string Name { get; init; }

    /// <summary>The full name of the run's experiment.</summary>
    public required string Experiment { get; init; }

    /// <summary><c>scheduled</c>, <c>running</c>, <c>finished</c>, <c>failed</c> or <c>killed</c>.</summary>
    public required string Status { get; init; }

    /// <summary>When the run started; null if its client sent no valid time.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the run ended; null if it has not.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The parameters.</summary>
    public required IReadOnlyDictionary<string, string> Params { get; init; }

    /// <summary>The latest value of each metric.</summary>
    public required IReadOnlyDictionary<string, double> Metrics { get; init; }

    /// <summary>The tags.</summary>
    public required IReadOnlyDictionary<string, string> Tags { get; init; }
}
