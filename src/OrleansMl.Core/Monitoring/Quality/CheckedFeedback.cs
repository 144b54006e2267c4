using OrleansMl.Core.Feedback;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Validated feedback outcomes.</summary>
/// <param name="Entries">Outcomes with a value for traffic experiments.</param>
/// <param name="Truths">Outcomes with a ground-truth label or number for quality monitoring.</param>
/// <param name="Late">The number of outcomes for predictions older than the window.</param>
public sealed record CheckedFeedback(
    IReadOnlyList<FeedbackEntry> Entries,
    IReadOnlyList<GroundTruthOutcome> Truths,
    int Late
)
{
    /// <summary>The number of outcomes whose key no stored prediction has.</summary>
    public int UnknownKeys { get; init; }
}
