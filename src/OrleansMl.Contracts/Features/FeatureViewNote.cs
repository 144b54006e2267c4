namespace OrleansMl.Contracts.Features;

/// <summary>Rows or values that a published feature view could not use, or that it treats specially.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureViewNote")]
public sealed record FeatureViewNote
{
    /// <summary>
    /// Unusable data: <c>missing_key</c>, <c>missing_time</c>, <c>expression_failed</c>, <c>unreadable_value</c>.
    /// Information: <c>corrected</c>, <c>same_time</c>, <c>duplicate_key</c>.
    /// </summary>
    [Id(0)]
    public required string Reason { get; init; }

    /// <summary>The number of rows or values.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>The count, the reason and the remedy as a sentence.</summary>
    [Id(2)]
    public required string Text { get; init; }
}
