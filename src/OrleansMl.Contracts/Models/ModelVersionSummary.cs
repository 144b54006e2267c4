namespace OrleansMl.Contracts.Models;

/// <summary>A model version's summary in the catalogue, serialized with <see cref="ContractsJson"/>.</summary>
public sealed record ModelVersionSummary
{
    /// <summary>Name and version.</summary>
    public required ModelVersionId Id { get; init; }

    /// <summary><c>classification</c>, <c>binary</c>, <c>regression</c> or <c>unknown</c>.</summary>
    public required string Task { get; init; }

    /// <summary>The dataset version that the model was trained on.</summary>
    public Datasets.DatasetVersionId? Dataset { get; init; }

    /// <summary>The training run that produced the version.</summary>
    public Training.TrainingRunId? Run { get; init; }

    /// <summary>For an import: where the file came from; at most 500 characters.</summary>
    public string? Source { get; init; }

    /// <summary>The split that <see cref="Metrics"/> were measured on: test, else validation, else train; null without scores.</summary>
    public string? Split { get; init; }

    /// <summary>Scores by name, for example <c>accuracy</c>; at most 16.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>Whether the version received the alias at registration; null if there were no promotion rules.</summary>
    public bool? Promoted { get; init; }

    /// <summary>When it was registered.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The caller who made the request.</summary>
    public string RegisteredBy { get; init; } = "";
}
