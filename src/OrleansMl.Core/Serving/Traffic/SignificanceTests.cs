using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Tests whether the difference between two versions is statistically significant.</summary>
public static class SignificanceTests
{
    /// <summary>
    /// The two-proportion z test: z = (p₂ − p₁) / √(p(1 − p)(1/n₁ + 1/n₂)) with the pooled p (NIST/SEMATECH e-Handbook of
    /// Statistical Methods, 7.3.3). The interval is Newcombe's hybrid score interval, which stays valid for rates near 0, such as error rates.
    /// </summary>
    public static MetricComparison Proportions(
        string metric,
        SampleSummary baseline,
        SampleSummary candidate,
        double confidence
    )
    {
        var n1 = (double)baseline.Count;
        var n2 = (double)candidate.Count;
        var p1 = baseline.Sum / n1;
        var p2 = candidate.Sum / n2;
        var pooled = (baseline.Sum + candidate.Sum) / (n1 + n2);
        var variance = pooled * (1 - pooled) * ((1 / n1) + (1 / n2));
        var z = Ratio(p2 - p1, variance);

        var critical = SpecialFunctions.Quantile(SpecialFunctions.TwoSidedNormal, 1 - confidence);
        var first = WilsonInterval.Of(p1, n1, critical);
        var second = WilsonInterval.Of(p2, n2, critical);
        var below = double.Hypot(p2 - second.Low, first.High - p1);
        var above = double.Hypot(second.High - p2, p1 - first.Low);

        return Compare(
            metric,
            "two-proportion z",
            baseline,
            candidate,
            confidence,
            z,
            SpecialFunctions.TwoSidedNormal(z),
            (below, above),
            variance,
            pooled * (1 - pooled)
        );
    }

    /// <summary>
    /// Welch's t test of two means: t = (m₂ − m₁) / √(s₁²/n₁ + s₂²/n₂), with the Welch–Satterthwaite degrees of freedom. Welch, "The
    /// generalization of 'Student's' problem when several different population variances are involved", Biometrika 1947.
    /// </summary>
    public static MetricComparison Means(
        string metric,
        SampleSummary baseline,
        SampleSummary candidate,
        double confidence
    )
    {
        var first = baseline.Variance / baseline.Count;
        var second = candidate.Variance / candidate.Count;
        var variance = first + second;
        var degrees =
            variance == 0
                ? baseline.Count + candidate.Count - 2
                : variance
                    * variance
                    / (
                        (first * first / (baseline.Count - 1))
                        + (second * second / (candidate.Count - 1))
                    );
        var t = Ratio(candidate.Mean - baseline.Mean, variance);
        var margin =
            Math.Sqrt(variance)
            * SpecialFunctions.Quantile(
                at => SpecialFunctions.TwoSidedStudent(at, degrees),
                1 - confidence
            );

        return Compare(
            metric,
            "Welch t",
            baseline,
            candidate,
            confidence,
            t,
            SpecialFunctions.TwoSidedStudent(t, degrees),
            (margin, margin),
            variance,
            (baseline.Variance + candidate.Variance) / 2
        );
    }

    /// <summary>
    /// The p-value of the mixture sequential probability ratio test with a normal mixture N(0, τ²): 1/Λ, with
    /// Λ = √(V/(V + τ²)) · exp(τ²d²/(2V(V + τ²))) for a difference d of variance V. It is valid at any time one stops, and
    /// asymptotically so with estimated variances. Johari, Koomen, Pekelis and Walsh, "Peeking at A/B tests", KDD 2017, equation 6.
    /// </summary>
    /// <param name="difference">d.</param>
    /// <param name="variance">V, non-negative.</param>
    /// <param name="mixture">τ², positive: the squared effect size to detect.</param>
    public static double AlwaysValidPValue(double difference, double variance, double mixture)
    {
        if (!(variance > 0) || !(mixture > 0))
            return 1;
        var sum = variance + mixture;
        var logarithm =
            (0.5 * Math.Log(variance / sum))
            + (mixture * difference * difference / (2 * variance * sum));
        return Math.Min(1, Math.Exp(-logarithm));
    }

    /// <summary>Computes P(X ≥ k) = I(p; k, n − k + 1), formula 8.17.5 of the NIST Digital Library of Mathematical Functions.</summary>
    /// <param name="successes">k, 0 to <paramref name="count"/>.</param>
    /// <param name="count">n.</param>
    /// <param name="probability">p, the success probability per trial.</param>
    public static double BinomialTail(long successes, long count, double probability) =>
        successes == 0
            ? 1
            : SpecialFunctions.RegularizedBeta(probability, successes, count - successes + 1);

    private static MetricComparison Compare(
        string metric,
        string test,
        SampleSummary baseline,
        SampleSummary candidate,
        double confidence,
        double statistic,
        double pValue,
        (double Below, double Above) margin,
        double variance,
        double spread
    )
    {
        var difference = candidate.Mean - baseline.Mean;
        // Target an effect of 0.1 standard deviations, which is small in most fields.
        var always = AlwaysValidPValue(difference, variance, 0.01 * spread);
        return new MetricComparison
        {
            Metric = metric,
            Test = test,
            BaselineCount = baseline.Count,
            CandidateCount = candidate.Count,
            Baseline = baseline.Mean,
            Candidate = candidate.Mean,
            Difference = difference,
            Low = difference - margin.Below,
            High = difference + margin.Above,
            Statistic = statistic,
            PValue = pValue,
            AlwaysValidPValue = always,
            Significant = always < 1 - confidence,
        };
    }

    // Zero variance counts as no evidence rather than infinite evidence.
    private static double Ratio(double difference, double variance) =>
        variance > 0 ? difference / Math.Sqrt(variance) : 0;
}
