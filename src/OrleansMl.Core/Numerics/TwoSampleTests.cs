using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Numerics;

/// <summary>Computes p-values under the null hypothesis that two samples have the same distribution.</summary>
/// <remarks>
/// The tests of counts condition on the total of both samples, which removes the unknown common rate. The new sample's count is then
/// hypergeometric for rows, and binomial for Poisson counts of pairs. Their tails are summed exactly, or given by the incomplete beta function,
/// because the p-values that matter lie far out, where a normal approximation fails.
/// </remarks>
internal static class TwoSampleTests
{
    /// <summary>The false-alarm rate of one kind of test over all columns.</summary>
    public const double FalseAlarmRate = 2e-3;

    /// <summary>Returns the one-sided p-value of Fisher's exact test for an increased proportion; 1 if it did not increase.</summary>
    /// <param name="there">The number of matching new rows.</param>
    /// <param name="rows">The total number of new rows.</param>
    /// <param name="before">The number of matching reference rows.</param>
    /// <param name="rowsBefore">The total number of reference rows.</param>
    public static double Of(long there, long rows, long before, long rowsBefore)
    {
        if ((double)there * rowsBefore <= (double)before * rows)
            return 1;
        var term = Math.Exp(
            LogChoose(rows, there)
                + LogChoose(rowsBefore, before)
                - LogChoose(rows + rowsBefore, there + before)
        );
        var sum = 0.0;
        for (double more = there, fewer = before; term > sum * 1e-12; more++, fewer--)
        {
            sum += term;
            term *= (rows - more) * fewer / ((more + 1) * (rowsBefore - fewer + 1));
        }
        return sum;
    }

    /// <summary>Tests for an increased rate of matching row pairs. The number of pairs is quadratic in the row count.</summary>
    public static double OfPairs(long there, double rows, long before, double rowsBefore) =>
        there == 0
            ? 1
            : SpecialFunctions.RegularizedBeta(
                rows * rows / ((rows * rows) + (rowsBefore * rowsBefore)),
                there,
                before + 1
            );

    /// <summary>
    /// Returns the permutation-test p-value for the first sample's mean being lower; 1 if it is barely lower. Uses a saddlepoint approximation,
    /// since the normal one is off by orders of magnitude when a few rows dominate the sum.
    /// </summary>
    public static double OfLess(double[] scores, double[] others)
    {
        var all = scores.Length + others.Length;
        var share = (double)scores.Length / all;
        var mean = (scores.Sum() + others.Sum()) / all;
        double[] lacks = [.. scores.Concat(others).Select(score => mean - score)];
        var seen = lacks.Take(scores.Length).Sum();
        var variance = share * (1 - share) * lacks.Sum(lack => lack * lack);
        if (seen <= Math.Sqrt(variance))
            return 1;
        // Find the exponential tilt whose mean is the observed statistic.
        var low = 0.0;
        var high = 20 * seen / variance;
        for (var i = 0; i < 24; i++)
        {
            var middle = (low + high) / 2;
            (low, high) =
                lacks.Sum(lack => lack * Dealt(middle * lack)) < seen
                    ? (middle, high)
                    : (low, middle);
        }
        var cumulant = lacks.Sum(lack =>
            lack > 0
                ? (high * lack) + Math.Log(share / Dealt(high * lack))
                : Math.Log((1 - share) / (1 - Dealt(high * lack)))
        );
        var root = Math.Sqrt(2 * Math.Max(0, (high * seen) - cumulant));
        return SpecialFunctions.TwoSidedNormal(root) / 2;

        double Dealt(double tilt) => share / (share + ((1 - share) * Math.Exp(-tilt)));
    }

    private static double LogChoose(double all, double some) =>
        SpecialFunctions.LogGamma(all + 1)
        - SpecialFunctions.LogGamma(some + 1)
        - SpecialFunctions.LogGamma(all - some + 1);
}
