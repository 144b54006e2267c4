namespace OrleansMl.Contracts.Training;

/// <summary>One run of a comparison.</summary>
public sealed record ComparedRun
{
    /// <summary>The run's id.</summary>
    public required TrainingRunId Id { get; init; }

    /// <summary>The run's display name.</summary>
    public required string Name { get; init; }

    /// <summary>The model that the run trains.</summary>
    public required string Model { get; init; }

    /// <summary>The model version that the run registered.</summary>
    public Models.ModelVersionId? Version { get; init; }

    /// <summary>The run's phase.</summary>
    public TrainingRunPhase Phase { get; init; }

    /// <summary>The number of rows on which the metrics were computed.</summary>
    public long Examples { get; init; }

    /// <summary>The total duration of the run's attempts, in seconds.</summary>
    public double TrainingSeconds { get; init; }

    /// <summary>The metric values, by name.</summary>
    public required IReadOnlyDictionary<string, double> Metrics { get; init; }
}
