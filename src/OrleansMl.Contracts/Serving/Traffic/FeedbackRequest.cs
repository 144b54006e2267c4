namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>An HTTP request that reports the observed outcomes of predictions.</summary>
public sealed record FeedbackRequest
{
    /// <summary>The outcomes, 1 to 1,000.</summary>
    public required IReadOnlyList<OutcomeReport> Outcomes { get; init; }
}
