using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets;

/// <summary>One column of a dataset's schema.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetColumn")]
public sealed record DatasetColumn
{
    /// <summary>The column's name, unique in its schema.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The column's data type.</summary>
    [Id(1)]
    public required ColumnKind Kind { get; init; }

    /// <summary>
    /// The dimensions of each value: height, width and channels for an image, or the length for a vector. The shape is empty for all other
    /// column types.
    /// </summary>
    [Id(2)]
    public IReadOnlyList<int> Shape { get; init; } = [];

    /// <summary>Whether any row lacks a value.</summary>
    [Id(3)]
    public bool Nullable { get; init; }

    /// <summary>
    /// The words that the source file uses for false and true in a boolean column, in that order, such as <c>no</c> and <c>yes</c>. An
    /// empty list means that the source uses <c>false</c> and <c>true</c>. When a boolean column is used as a category, its labels keep the
    /// source's spelling.
    /// </summary>
    [Id(4)]
    public IReadOnlyList<string> TruthWords { get; init; } = [];

    /// <summary>The feature that filled the column in a point-in-time join; null if the column belongs to the source table.</summary>
    [Id(5)]
    public FeatureOrigin? Feature { get; init; }

    /// <summary>The unit that the import removed from the column's numbers, such as <c>%</c>, <c>€</c> or <c>kg</c>; null if no unit was recorded.</summary>
    [Id(6)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Unit { get; init; }
}
