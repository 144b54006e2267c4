using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets.Shards;

/// <summary>Consecutive rows of a shard that were added together and came from the same source.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RowRun")]
public sealed record RowRun
{
    /// <summary>The number of rows.</summary>
    [Id(0)]
    public required long Rows { get; init; }

    /// <summary>The dataset version that added the rows.</summary>
    [Id(1)]
    public required int SinceVersion { get; init; }

    /// <inheritdoc cref="DatasetShard.SourceVersion"/>
    [Id(2)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? SourceVersion { get; init; }

    /// <inheritdoc cref="DatasetShard.ImportedIn"/>
    [Id(3)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ImportedIn { get; init; }

    /// <summary>Identifies the object of a bucket or the file of a table that holds the rows; null if they were not synced from one.</summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Source { get; init; }

    /// <summary>Returns the dataset version in which the rows were originally imported.</summary>
    public int GetImportVersion() => ImportedIn ?? SinceVersion;
}
