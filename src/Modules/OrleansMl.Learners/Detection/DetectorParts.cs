namespace OrleansMl.Learners.Detection;

/// <summary>The components of a forecast, in the unit of the values. The first three add up to the expected value.</summary>
/// <param name="Daily">The effect of the time of day; near 0 if that does not improve the forecast.</param>
/// <param name="Weekly">The effect of the day of the week, in addition to the time of day.</param>
/// <param name="Noise">A robust estimate of the forecast error's standard deviation at that time.</param>
public readonly record struct DetectorParts(
    double Level,
    double Daily,
    double Weekly,
    double Noise
);
