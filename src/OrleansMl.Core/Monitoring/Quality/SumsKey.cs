namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>Identifies a model's stored statistics.</summary>
/// <param name="Period">The experiment, or the window's start in seconds since 1970.</param>
/// <param name="Part">The canary's step, or the window's length in seconds; otherwise 0.</param>
/// <param name="Reference">The reference that callers used; empty unless outcomes are grouped by arrival.</param>
public readonly record struct SumsKey(
    SumsKind Kind,
    long Period,
    int Part,
    int Version,
    string Reference = ""
)
{
    public static SumsKey OfExperiment(long experiment, int version) =>
        new(SumsKind.Experiment, experiment, 0, version);

    public static SumsKey OfArrival(QualityPeriod window, int version, string reference) =>
        new(SumsKind.Arrival, window.Begin, window.Seconds, version, reference);

    public static SumsKey OfPrediction(DateTimeOffset at, int seconds, int version) =>
        new(SumsKind.Prediction, at.ToUnixTimeSeconds() / seconds * seconds, seconds, version);
}
