namespace OrleansMl.Contracts.Models;

/// <summary>Bounds around a numeric column's training values. An input beyond them is probably a placeholder or in another unit.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PlausibleRange")]
public sealed record PlausibleRange
{
    /// <summary>The lower bound.</summary>
    [Id(0)]
    public required double Low { get; init; }

    /// <summary>The upper bound.</summary>
    [Id(1)]
    public required double High { get; init; }

    /// <summary>Returns whether a value is beyond the bounds; false for NaN.</summary>
    public bool Excludes(double value) => value < Low || value > High;
}
