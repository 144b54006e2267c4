namespace OrleansMl.Core.Training.Leakage;

/// <summary>A score that was measured on a sample.</summary>
/// <param name="Value">The score.</param>
internal readonly record struct Estimate(double Value, double StandardError)
{
    /// <summary>
    /// Tests the score against two limits. A large sample only has to show that the score is above the lower limit; a small sample,
    /// on which a strong legitimate input can get lucky, has to reach the higher one.
    /// </summary>
    public bool Reaches((double Confidently, double Outright) limit) =>
        Value - (2 * StandardError) >= limit.Confidently || Value >= limit.Outright;
}
