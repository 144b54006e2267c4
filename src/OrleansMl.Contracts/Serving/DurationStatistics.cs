namespace OrleansMl.Contracts.Serving;

/// <summary>The number of times that an operation ran, and the total time that it took.</summary>
/// <param name="Count">The number of occurrences.</param>
/// <param name="Nanoseconds">The total duration in nanoseconds.</param>
[GenerateSerializer, Immutable]
[Alias("oml.DurationStatistics")]
public readonly record struct DurationStatistics(
    [property: Id(0)] long Count,
    [property: Id(1)] long Nanoseconds
)
{
    /// <summary>Adds two statistics.</summary>
    public static DurationStatistics operator +(DurationStatistics a, DurationStatistics b) =>
        new(a.Count + b.Count, a.Nanoseconds + b.Nanoseconds);

    /// <summary>Adds two statistics.</summary>
    public static DurationStatistics Add(DurationStatistics a, DurationStatistics b) => a + b;
}
