using System.Text.Json;

namespace OrleansMl.Contracts.Datasets;

/// <summary>One row of a preview.</summary>
public sealed record DatasetPreviewRow
{
    /// <summary>The row's split: <c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    public required string Split { get; init; }

    /// <summary>
    /// The row's values, by column name. A scalar value is a number, a boolean, a string or null. A date is written as <c>2024-01-15</c> or
    /// <c>2024-01-15 09:07:00</c>. A vector is written as an array. An image is written as nested arrays (height × width × channels) of
    /// values from 0 to 255.
    /// </summary>
    public required IReadOnlyDictionary<string, JsonElement> Values { get; init; }
}
