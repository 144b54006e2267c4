namespace OrleansMl.Contracts.Training;

/// <summary>
/// A run's summary in the catalog, serialized with <see cref="ContractsJson"/>. The progress in a run's summary may lag behind the run by
/// a few seconds.
/// </summary>
public sealed record TrainingRunSummary
{
    /// <summary>The run's id.</summary>
    public required TrainingRunId Id { get; init; }

    /// <summary>The run's display name.</summary>
    public required string Name { get; init; }

    /// <summary>The model name under which the run registers its new version.</summary>
    public required string Model { get; init; }

    /// <summary>The dataset version that the run trains on.</summary>
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>The requested accelerator: <c>cpu</c>, <c>cuda</c> or <c>auto</c>.</summary>
    public required string Accelerator { get; init; }

    /// <summary>The run's phase.</summary>
    public required TrainingRunPhase Phase { get; init; }

    /// <summary>The number of the run's newest attempt, or 0 if no attempt has started yet.</summary>
    public int Attempt { get; init; }

    /// <summary>The run's progress.</summary>
    public TrainingProgress? Progress { get; init; }

    /// <summary>When the run was accepted.</summary>
    public required DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the first attempt began.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the run ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The total duration of the run's attempts, in seconds.</summary>
    public double TrainingSeconds { get; init; }

    /// <summary>The model version that the run registered.</summary>
    public Models.ModelVersionId? Version { get; init; }

    /// <summary>
    /// Whether the promotion alias was moved to the run's model version. The value is null until the version is registered. It stays null
    /// if the run has no promotion rules.
    /// </summary>
    public bool? Promoted { get; init; }

    /// <summary>
    /// The split on which <see cref="Metrics"/> were measured, or null until the run ends. The test split is preferred, followed by the
    /// validation split and then the training split.
    /// </summary>
    public string? Split { get; init; }

    /// <summary>Up to 16 of the final model's scores, by metric name, for example <c>accuracy</c>.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The reason why the run failed; at most 500 characters.</summary>
    public string? Error { get; init; }

    /// <summary>Whether cancellation was requested and is in progress.</summary>
    public bool CancelRequested { get; init; }
}
