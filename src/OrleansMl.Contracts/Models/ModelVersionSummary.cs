namespace OrleansMl.Contracts.Models;

/// <summary>A model version's summary in the catalog, serialized with <see cref="ContractsJson"/>.</summary>
public sealed record ModelVersionSummary
{
    /// <summary>The model's name and the version number.</summary>
    public required ModelVersionId Id { get; init; }

    /// <summary>The model's prediction task: <c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>.</summary>
    public required string Task { get; init; }

    /// <summary>The dataset version that the model was trained on.</summary>
    public Datasets.DatasetVersionId? Dataset { get; init; }

    /// <summary>The training run that produced the version.</summary>
    public Training.TrainingRunId? Run { get; init; }

    /// <summary>The origin of the model file, if the version was imported. The string has at most 500 characters.</summary>
    public string? Source { get; init; }

    /// <summary>
    /// The data split on which <see cref="Metrics"/> were measured, or null if the version has no scores. The test split is preferred,
    /// followed by the validation split and then the training split.
    /// </summary>
    public string? Split { get; init; }

    /// <summary>Up to 16 evaluation scores, keyed by metric name, such as <c>accuracy</c>.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>Whether the version was promoted to an alias when it was registered; null if there were no promotion rules.</summary>
    public bool? Promoted { get; init; }

    /// <summary>When the model version was registered.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The caller who registered the model version.</summary>
    public string RegisteredBy { get; init; } = "";
}
