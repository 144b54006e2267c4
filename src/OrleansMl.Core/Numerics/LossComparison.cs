using OrleansMl.Contracts.Models;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Numerics;

/// <summary>
/// The difference between a candidate's loss and a reference's. Promotions, canaries and online runs all decide with it, and differ only in
/// the confidence and the tolerance that they ask for.
/// </summary>
/// <remarks>
/// The gain is treated as normal with a known standard error. A single decision is a one-sided test, with a tolerance as the smallest effect
/// that matters. Repeating such a test while rows arrive would inflate its error rate, so <see cref="IsWorseAtAnyLook"/> and <see
/// cref="RulesOut"/> are sequential probability ratio tests. For a rise d, a gain g and a standard error s, the logarithm of their likelihood
/// ratio is d(−g − d/2) / s².
/// </remarks>
/// <param name="Gain">The reference's mean loss minus the candidate's.</param>
/// <param name="StandardError">The gain's standard error: 0 for an exact gain, and infinite if it is unknown.</param>
/// <param name="Rows">The number of rows that were compared; 0 if it is unknown.</param>
public readonly record struct LossComparison(double Gain, double StandardError, long Rows = 0)
{
    /// <summary>The one-sided confidence at which a difference lies outside its two-sided 95% interval.</summary>
    public const double Significant = 0.975;

    /// <summary>The confidence that takes a difference at face value.</summary>
    public const double FaceValue = 0.5;

    private const double StandardErrorsPerMargin = 1.959963984540054;

    /// <summary>The two-sided p-value of a test that knows the degrees of freedom; null for the normal approximation.</summary>
    private double? PValue { get; init; }

    /// <summary>Returns the paired comparison of a slice, in the unit of its <see cref="SliceScore.Loss"/>.</summary>
    public static LossComparison Of(SliceScore slice)
    {
        ArgumentNullException.ThrowIfNull(slice);
        return OfMargin(slice.Gain ?? 0, slice.Noise ?? double.PositiveInfinity, slice.Rows) with
        {
            PValue = slice.PValue,
        };
    }

    /// <summary>Returns the comparison whose 95% confidence interval has the given half-width.</summary>
    public static LossComparison OfMargin(double gain, double margin, long rows) =>
        new(gain, margin / StandardErrorsPerMargin, rows);

    /// <summary>
    /// Returns the score test of summed gains, whose variance is estimated around zero. With gains of ±1, this is McNemar's test.
    /// </summary>
    public static LossComparison OfSums(double gains, double squaredGains) =>
        new(gains, Math.Sqrt(squaredGains));

    /// <summary>Returns the one-sided confidence of a difference of this many standard errors.</summary>
    public static double ConfidenceOf(double standardErrors) =>
        1 - (SpecialFunctions.TwoSidedNormal(standardErrors) / 2);

    /// <summary>Returns the same evidence for a gain in another unit, such as the RMSE for the squared error.</summary>
    public LossComparison Rescale(double gain) =>
        Gain == 0 ? this : this with { Gain = gain, StandardError = StandardError * gain / Gain };

    /// <summary>Checks whether the candidate's loss is lower by more than the tolerance, and lower at all with the given confidence.</summary>
    /// <param name="confidence">One-sided, from <see cref="FaceValue"/> to below 1.</param>
    /// <param name="tolerance">The largest difference that does not matter, in the unit of the gain.</param>
    public bool IsBetter(double confidence, double tolerance = 0) =>
        Gain > tolerance && Reaches(confidence);

    /// <summary>Like <see cref="IsBetter"/>, for a higher loss.</summary>
    public bool IsWorse(double confidence, double tolerance = 0) =>
        -Gain > tolerance && Reaches(confidence);

    /// <summary>
    /// Like <see cref="IsWorse"/>, but valid however often it is asked while rows arrive. It averages the likelihood ratios of some drops
    /// against none, and by Ville's inequality, an equal candidate ever exceeds 1 / (1 − confidence) with at most the remaining probability.
    /// </summary>
    /// <param name="drops">The increases of the loss to look for.</param>
    public bool IsWorseAtAnyLook(double confidence, double tolerance, IEnumerable<double> drops)
    {
        var self = this;
        return -Gain > tolerance
            && (
                StandardError == 0
                || drops.Average(drop => Math.Exp(self.LogLikelihoodRatio(drop))) * (1 - confidence)
                    >= 1
            );
    }

    /// <summary>Checks by Wald's sequential test that the loss has not risen by as much as a given drop. It is valid at any look too.</summary>
    public bool RulesOut(double drop, double confidence) =>
        LogLikelihoodRatio(drop) <= Math.Log(1 - confidence);

    private double LogLikelihoodRatio(double drop) =>
        drop * (-Gain - (drop / 2)) / (StandardError * StandardError);

    private bool Reaches(double confidence)
    {
        if (confidence <= FaceValue)
            return true;

        var z = Math.Abs(Gain) / StandardError;
        var pValue = PValue ?? (double.IsInfinity(z * z) ? 0 : SpecialFunctions.TwoSidedNormal(z));
        return 1 - (pValue / 2) > confidence;
    }
}
