using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>
/// The settings for monitoring prediction quality against ground truth. The server stores predictions under their IDs. When you
/// report the ground truth (<c>POST …/feedback</c>), it is joined with the stored prediction.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.QualityPolicy")]
public sealed record QualityPolicy
{
    /// <summary>
    /// The fraction of predictions that is stored, above 0 and at most 1. Predictions are sampled by a hash of their ID. If you report an
    /// outcome for a prediction outside the sample, the outcome is counted as unknown.
    /// </summary>
    /// <value>The default is 1.</value>
    [Id(0)]
    [Range(0, 1, Above = true)]
    public double Sample { get; init; } = 1;

    /// <summary>
    /// The length of each time window for quality metrics in seconds, 10 to 604,800. Rules group outcomes by when they are
    /// reported, and the built-in alerts by when the prediction was made. Windows are aligned to the Unix epoch, so 3,600-second windows start on the hour
    /// (UTC).
    /// </summary>
    /// <value>The default is 3,600.</value>
    [Id(1)]
    [Range(10, 604_800)]
    public int WindowSeconds { get; init; } = 3_600;

    /// <summary>The number of completed time windows to retain, 1 to 200.</summary>
    /// <value>The default is 48.</value>
    [Id(2)]
    [Range(1, 200)]
    public int KeptWindows { get; init; } = 48;

    /// <summary>
    /// The maximum number of stored prediction rows, 1 to 100,000,000. When the row limit is exceeded, the oldest stored predictions
    /// are deleted, even if their ground truth has not arrived. Stored predictions are also deleted once they are older than the
    /// traffic policy's <c>feedbackWindowSeconds</c>.
    /// </summary>
    /// <value>The default is 1,000,000.</value>
    [Id(3)]
    [Range(1, 100_000_000)]
    public int MaxPredictions { get; init; } = 1_000_000;
}
