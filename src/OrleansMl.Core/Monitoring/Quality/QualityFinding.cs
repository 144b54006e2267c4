namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>What is wrong with the outcomes of some predictions.</summary>
/// <param name="Kind">Whether the model or the labels are at fault, as one of the alert kinds.</param>
/// <param name="Value">The live value of the metric.</param>
/// <param name="Usual">The value that it is compared with.</param>
internal sealed record QualityFinding(
    string Kind,
    string Cause,
    string Message,
    string Metric,
    double Value,
    double Usual
)
{
    /// <summary>The relative increase of the loss; null if the labels are at fault.</summary>
    public double? Effect { get; init; }

    /// <summary>Whether the loss is also well above that of the recent past.</summary>
    public bool IsSudden { get; init; }
}
