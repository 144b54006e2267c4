namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>A calibration bin: predictions with similar confidence.</summary>
public sealed record QualityBin
{
    public long Count { get; init; }

    /// <summary>The sum of the predicted probabilities.</summary>
    public double Confidence { get; init; }

    /// <summary>The number of correct predictions.</summary>
    public long Correct { get; init; }
}
