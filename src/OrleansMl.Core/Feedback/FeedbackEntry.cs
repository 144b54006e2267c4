namespace OrleansMl.Core.Feedback;

/// <summary>A stored prediction outcome.</summary>
/// <param name="Id">An ID unique within the model.</param>
/// <param name="Version">The version that predicted.</param>
/// <param name="Experiment">The experiment that the outcome is attributed to.</param>
/// <param name="PredictedAt">The prediction time or, if unknown, the time the outcome arrived.</param>
public sealed record FeedbackEntry(
    string Id,
    int Version,
    long Experiment,
    double Value,
    DateTimeOffset PredictedAt
)
{
    /// <summary>The step of the canary that chose the version; null if none did.</summary>
    public int? CanaryStep { get; init; }

    /// <summary>Whether the outcome replaces an earlier one with its ID.</summary>
    public bool IsCorrection { get; init; }
}
