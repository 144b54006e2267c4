namespace OrleansMl.Contracts.Features;

/// <summary>A note that some of a feature view's source rows or values were skipped, unreadable, corrected or duplicated.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureViewNote")]
public sealed record FeatureViewNote
{
    /// <summary>
    /// A code that identifies the reason for the note. The codes <c>missing_key</c>, <c>missing_time</c>, <c>expression_failed</c> and
    /// <c>unreadable_value</c> report unusable data. The codes <c>corrected</c>, <c>same_time</c> and <c>duplicate_key</c> are only
    /// informational. The code <c>available_at_event_time</c> warns that late events can leak into training rows.
    /// </summary>
    [Id(0)]
    public required string Reason { get; init; }

    /// <summary>The number of rows or values that the note applies to.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>A human-readable message with the count, the reason and any suggested fix.</summary>
    [Id(2)]
    public required string Text { get; init; }
}
