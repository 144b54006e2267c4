using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>The outcomes received in one window.</summary>
/// <param name="Version">The version that predicted.</param>
/// <param name="Reference">The reference that callers used.</param>
/// <param name="Begin">When the window begins, in seconds since 1970.</param>
/// <param name="Seconds">The window's length.</param>
public sealed record QualityWindow(
    int Version,
    string Reference,
    long Begin,
    int Seconds,
    MetricSums Tally
)
{
    /// <inheritdoc cref="OutcomeBlock.IsYoung"/>
    internal bool IsYoung(DateTimeOffset? matureBefore) =>
        new OutcomeBlock(
            default,
            DateTimeOffset.FromUnixTimeSeconds(Begin + Seconds),
            Tally
        ).IsYoung(matureBefore);

    /// <summary>Returns a window of predictions as it was before their outcomes.</summary>
    internal QualityWindow WithoutOutcomes() =>
        this with
        {
            Tally = OutcomeSums.OfPredictions(OutcomeSums.CountPredictions(Tally)),
        };
}
