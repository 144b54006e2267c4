namespace OrleansMl.Contracts.Experiments;

/// <summary>
/// A run in an experiment. MLflow clients can log runs. The cluster's own training runs, hyperparameter searches and trials also appear as runs.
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

    /// <summary>The run's start time, or null if the tracking client did not report a valid one.</summary>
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
