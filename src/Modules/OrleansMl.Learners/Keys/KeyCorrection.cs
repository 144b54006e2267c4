using System.Runtime.CompilerServices;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Learners.Keys;

/// <summary>A key's correction at one moment: a linear function of standardized terms, added to the shared prediction on the scale of the <see cref="Link"/>.</summary>
/// <param name="Recent">The part that follows from the key's last errors, whatever the terms.</param>
internal readonly record struct KeyCorrection(
    double[] Weights,
    double[] Means,
    double[] Deviations,
    double Recent
)
{
    private const double MinProbability = 1e-7;
    private const double MinMean = 1e-12;
    private const double MaxLogarithm = 50;
    private const int MaxDeviations = 6;
    private const double UnscaledReach = 1e18;

    /// <summary>Converts a prediction to the scale on which corrections are added.</summary>
    public static double ToScore(double value, Link link)
    {
        if (link is not Link.Logit)
            return link is Link.Log ? Math.Log(Math.Max(value, MinMean)) : value;

        var probability = Math.Clamp(value, MinProbability, 1 - MinProbability);
        return Math.Log(probability / (1 - probability));
    }

    public static double ToValue(double score, Link link) =>
        link switch
        {
            Link.Logit => Logits.Sigmoid(score),
            Link.Log => Math.Exp(Math.Clamp(score, -MaxLogarithm, MaxLogarithm)),
            _ => score,
        };

    /// <summary>Imputes a missing term and limits an extreme one, so that one row cannot dominate a key.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double Limit(double value, double mean, double deviation)
    {
        if (!double.IsFinite(value))
            return mean;

        // The floor lets a rare category's indicator through.
        var reach = deviation > 0 ? double.MaxNative(MaxDeviations * deviation, 1) : UnscaledReach;
        return double.ClampNative(value, mean - reach, mean + reach);
    }

    /// <summary>Returns one term's contribution.</summary>
    public double Of(int term, double value) =>
        term == 0 ? Weights[0]
        : Deviations[term] > 0
            ? Weights[term]
                * (Limit(value, Means[term], Deviations[term]) - Means[term])
                / Deviations[term]
        : 0;

    /// <summary>Returns the contributions of all terms.</summary>
    public double Of(ReadOnlySpan<double> terms)
    {
        var sum = 0.0;
        for (var term = 0; term < terms.Length; term++)
            sum += Of(term, terms[term]);
        return sum;
    }

    /// <summary>Returns the correction for the log-odds of the other class.</summary>
    public KeyCorrection Flip() =>
        new(
            [.. Weights.Select((weight, term) => term == 1 ? weight : -weight)],
            [.. Means.Select((mean, term) => term == 1 ? -mean : mean)],
            Deviations,
            -Recent
        );
}
