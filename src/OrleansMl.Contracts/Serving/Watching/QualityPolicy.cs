using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>
/// Monitors prediction quality: predictions under the traffic policy are stored until their ground-truth label or number is reported
/// (<c>POST …/feedback</c>) and are then joined with it. Requires the <c>traffic</c> section, which gives predictions their IDs.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.QualityPolicy")]
public sealed record QualityPolicy
{
    /// <summary>The fraction of predictions that is stored, above 0 and at most 1, sampled by a hash of the prediction ID. An outcome for a prediction that was not stored counts as unknown.</summary>
    /// <value>The default is 1.</value>
    [Id(0)]
    [Range(0, 1, Above = true)]
    public double Sample { get; init; } = 1;

    /// <summary>The window length in seconds, 60 to 604,800. An outcome counts in the window in which it arrives. Windows start at multiples of the length since the Unix epoch.</summary>
    /// <value>The default is 3,600.</value>
    [Id(1)]
    [Range(60, 604_800)]
    public int WindowSeconds { get; init; } = 3_600;

    /// <summary>The number of closed windows to retain, 1 to 200.</summary>
    /// <value>The default is 48.</value>
    [Id(2)]
    [Range(1, 200)]
    public int KeptWindows { get; init; } = 48;

    /// <summary>
    /// The maximum number of stored prediction rows, 1 to 100,000,000. Above this limit, the oldest rows are deleted, even if their ground truth has not arrived. Rows
    /// older than the traffic section's <c>feedbackWindowSeconds</c> are also deleted.
    /// </summary>
    /// <value>The default is 1,000,000.</value>
    [Id(3)]
    [Range(1, 100_000_000)]
    public int MaxPredictions { get; init; } = 1_000_000;
}
