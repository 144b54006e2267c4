using System.Text.Json;

namespace OrleansMl.Contracts.Datasets;

/// <summary>One row of a preview.</summary>
public sealed record DatasetPreviewRow
{
    /// <summary><c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    public required string Split { get; init; }

    /// <summary>Values by column: a number, boolean, string or null; a date as <c>2024-01-15</c> or <c>2024-01-15 09:07:00</c>; a vector as an array; an image as nested arrays, height × width × channels, of 0 to 255.</summary>
    public required IReadOnlyDictionary<string, JsonElement> Values { get; init; }
}
