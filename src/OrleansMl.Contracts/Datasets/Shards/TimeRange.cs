using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Datasets.Shards;

/// <summary>The earliest and the latest value of a time column, in the units of <see cref="SplitBoundary.Time"/>.</summary>
/// <param name="Column">The time column.</param>
/// <param name="First">The earliest value.</param>
/// <param name="Last">The latest value.</param>
[GenerateSerializer, Immutable]
[Alias("oml.TimeRange")]
public sealed record TimeRange(
    [property: Id(0)] string Column,
    [property: Id(1)] double First,
    [property: Id(2)] double Last
)
{
    /// <summary>The number of rows without a time. If no row has one, <see cref="First"/> and <see cref="Last"/> are 0.</summary>
    [Id(3)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Missing { get; init; }
}
