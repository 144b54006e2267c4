using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The lineage of a dataset version that holds a model's predictions.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetLineage")]
public sealed record DatasetLineage
{
    /// <summary>The model version that made the predictions.</summary>
    [Id(0)]
    public required ModelVersionId Model { get; init; }

    /// <summary>The dataset version that was scored.</summary>
    [Id(1)]
    public required DatasetVersionId Input { get; init; }

    /// <summary>The split that was scored, or null if all rows were scored.</summary>
    [Id(2)]
    public string? Split { get; init; }

    /// <summary>The scoring job.</summary>
    [Id(3)]
    public required string Job { get; init; }
}
