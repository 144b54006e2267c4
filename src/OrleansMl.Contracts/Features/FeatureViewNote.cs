namespace OrleansMl.Contracts.Features;

/// <summary>A note on source rows or values of a feature view that were skipped, unreadable, corrected or duplicated.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureViewNote")]
public sealed record FeatureViewNote
{
    /// <summary>
    /// The reason code. These codes report unusable data: <c>missing_key</c>, <c>missing_time</c>, <c>expression_failed</c>, <c>unreadable_value</c>.
    /// These codes are only informational: <c>corrected</c>, <c>same_time</c>, <c>duplicate_key</c>.
    /// The code <c>available_at_event_time</c> warns that late events can leak into training rows.
    /// </summary>
    [Id(0)]
    public required string Reason { get; init; }

    /// <summary>The number of rows or values.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>A human-readable message with the count, the reason and any suggested fix.</summary>
    [Id(2)]
    public required string Text { get; init; }
}
