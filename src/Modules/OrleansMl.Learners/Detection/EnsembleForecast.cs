namespace OrleansMl.Learners.Detection;

/// <summary>The forecast for one time.</summary>
/// <param name="Baseline">The forecast with the slowest level, which does not follow a gradual departure.</param>
/// <param name="Noise">The expected absolute error; positive.</param>
/// <param name="Widening">The factor, included in the noise, for the distance in time from the previous event.</param>
/// <param name="Daily">The daily profile at that time, before weighting.</param>
/// <param name="Weekly">The weekly profile at that time, before weighting.</param>
internal readonly record struct EnsembleForecast(
    double Expected,
    double Baseline,
    double Noise,
    double Widening,
    double Daily,
    double Weekly
);
