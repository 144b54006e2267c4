namespace OrleansMl.Contracts.Experiments;

/// <summary>
/// A run in an experiment. The run was either logged by an MLflow client, or is one of the cluster's own training runs, hyperparameter
/// searches or trials.
/// </summary>
public sealed record ExperimentRun
{
    /// <summary>The ID that MLflow clients use for the run.</summary>
    public required string Id { get; init; }

    /// <summary>The display name.</summary>
    public required string Name { get; init; }

    /// <summary>The full name of the run's experiment.</summary>
    public required string Experiment { get; init; }

    /// <summary>The run's status: <c>scheduled</c>, <c>running</c>, <c>finished</c>, <c>failed</c> or <c>killed</c>.</summary>
    public required string Status { get; init; }

    /// <summary>When the run started; null if its client sent no valid time.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the run ended; null if the run has not ended yet.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The parameters.</summary>
    public required IReadOnlyDictionary<string, string> Params { get; init; }

    /// <summary>The latest value of each metric.</summary>
    public required IReadOnlyDictionary<string, double> Metrics { get; init; }

    /// <summary>The tags.</summary>
    public required IReadOnlyDictionary<string, string> Tags { get; init; }
}
