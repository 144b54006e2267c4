using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>
/// A dataset's summary in the catalog, serialized with <see cref="ContractsJson"/>. The row, byte and column counts describe the
/// dataset's latest version.
/// </summary>
public sealed record DatasetSummary
{
    /// <summary>The dataset's name.</summary>
    public required string Name { get; init; }

    /// <summary>The latest version.</summary>
    public required int LatestVersion { get; init; }

    /// <summary>The number of versions.</summary>
    public required int Versions { get; init; }

    /// <summary>The total number of rows in all splits.</summary>
    public required long Rows { get; init; }

    /// <summary>The total size of the latest version's data files, in bytes.</summary>
    public required long Bytes { get; init; }

    /// <summary>The number of columns.</summary>
    public required int Columns { get; init; }

    /// <summary>The number of rows in each split.</summary>
    public IReadOnlyDictionary<string, long> Splits { get; init; } = new Dictionary<string, long>();

    /// <summary>A human-readable description of the latest version's source; at most 500 characters.</summary>
    public string Source { get; init; } = "";

    /// <summary>When the first version was created.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>When the latest version was created.</summary>
    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>Whether the dataset is private. If so, the summary omits sizes, and <see cref="Rows"/> shows the row count that the dataset's privacy policy makes public.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPrivate { get; init; }

    /// <summary>The versions that are blocked, in ascending order. The list is null if no version is blocked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? BlockedVersions { get; init; }
}
