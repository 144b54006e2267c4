namespace OrleansMl.Contracts.Training;

/// <summary>A run's summary in the catalogue, serialized with <see cref="ContractsJson"/>. Its progress may lag by a few seconds.</summary>
public sealed record TrainingRunSummary
{
    /// <summary>The run's id.</summary>
    public required TrainingRunId Id { get; init; }

    /// <summary>The run's display name.</summary>
    public required string Name { get; init; }

    /// <summary>Model that the version is registered under.</summary>
    public required string Model { get; init; }

    /// <summary>The dataset version it trains on.</summary>
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>The requested accelerator: <c>cpu</c>, <c>cuda</c> or <c>auto</c>.</summary>
    public required string Accelerator { get; init; }

    /// <summary>The run's phase.</summary>
    public required TrainingRunPhase Phase { get; init; }

    /// <summary>The newest attempt's number; 0 before the first.</summary>
    public int Attempt { get; init; }

    /// <summary>The run's progress.</summary>
    public TrainingProgress? Progress { get; init; }

    /// <summary>When the run was accepted.</summary>
    public required DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the first attempt began.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the run ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Seconds spent in attempts.</summary>
    public double TrainingSeconds { get; init; }

    /// <summary>The model version that the run registered.</summary>
    public Models.ModelVersionId? Version { get; init; }

    /// <summary>Whether that version received the alias; null before registration or without promotion rules.</summary>
    public bool? Promoted { get; init; }

    /// <summary>The split that <see cref="Metrics"/> were measured on: test, else validation, else train; null before the end.</summary>
    public string? Split { get; init; }

    /// <summary>The final model's scores by name, for example <c>accuracy</c>; at most 16.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The reason why the run failed; at most 500 characters.</summary>
    public string? Error { get; init; }

    /// <summary>Whether cancellation was requested and is in progress.</summary>
    public bool CancelRequested { get; init; }
}
