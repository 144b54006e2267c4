using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The lineage of a dataset version that holds a model's predictions.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetLineage")]
public sealed record DatasetLineage
{
    /// <summary>The model version that made the predictions, or the newest ones if scores were appended.</summary>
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

    /// <summary>The number of input rows that the model rejected, in this job and in those that it appended to.</summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long UnscoredRows { get; init; }
}
