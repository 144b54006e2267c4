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
    /// The dimensions of each value: height, width and channels for an image, the length for a vector, or a tensor's dimensions,
    /// with -1 for a length that varies by row. The shape is empty for all other column types.
    /// </summary>
    [Id(2)]
    public IReadOnlyList<int> Shape { get; init; } = [];

    /// <summary>Whether any row lacks a value.</summary>
    [Id(3)]
    public bool Nullable { get; init; }

    /// <summary>
    /// How the source file spells the two values of a boolean column, such as <c>no</c> and <c>yes</c>. The word for false comes first. An
    /// empty list means that the source uses <c>false</c> and <c>true</c>. When a boolean column is used as a category, its labels keep the
    /// source's spelling.
    /// </summary>
    [Id(4)]
    public IReadOnlyList<string> TruthWords { get; init; } = [];

    /// <summary>The feature that this column holds, if the column was joined in from the feature store. Otherwise, the value is null.</summary>
    [Id(5)]
    public FeatureOrigin? Feature { get; init; }

    /// <summary>
    /// The unit of the column's numbers, such as <c>%</c>, <c>€</c> or <c>kg</c>. The import strips the unit from the values and records it
    /// here. Null if no unit was recorded.
    /// </summary>
    [Id(6)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Unit { get; init; }

    /// <summary>The type of a tensor's elements: <c>INT64</c> or <c>FP32</c>. <c>INT64</c> for a vector that was imported from integers, and otherwise null.</summary>
    [Id(7)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Datatype { get; init; }

    /// <summary>
    /// In a dataset with several columns of image files: the sorted pixel values of this column's palette and grayscale PNG files, which may
    /// be segmentation masks. Null if it has no such files.
    /// </summary>
    [Id(8)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<int>? MaskValues { get; init; }

    /// <summary>What the import found out about the annotations in this column: one of <see cref="ColumnAnnotations"/>, or null.</summary>
    [Id(9)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Annotations { get; init; }

    /// <summary>The time zone or offset in which the source wrote a date column, such as <c>Europe/Berlin</c>; null if it had none. The values are in UTC.</summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TimeZone { get; init; }

    /// <summary>Whether the source wrote a date column as periods or numbers, such as 2024-03 or 20240315, so that appended files may too.</summary>
    [Id(11)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AcceptsPeriods { get; init; }
}
