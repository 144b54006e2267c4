namespace OrleansMl.Contracts.Features;

/// <summary>A note about a feature view's source data. It reports rows or values that were skipped, unreadable, corrected or duplicated.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureViewNote")]
public sealed record FeatureViewNote
{
    /// <summary>
    /// A code that identifies the reason for the note. The codes <c>missing_key</c>, <c>missing_time</c>, <c>expression_failed</c> and
    /// <c>unreadable_value</c> report unusable data. The codes <c>corrected</c>, <c>same_time</c> and <c>duplicate_key</c> are only
    /// informational. The code <c>available_at_event_time</c> warns of leakage: training rows can include events that arrived after prediction time.
    /// </summary>
    [Id(0)]
    public required string Reason { get; init; }

    /// <summary>The number of rows or values that the note applies to.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>A human-readable message that says what was found and how often. It may also suggest a fix.</summary>
    [Id(2)]
    public required string Text { get; init; }
}
