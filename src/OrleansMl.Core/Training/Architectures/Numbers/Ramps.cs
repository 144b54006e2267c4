using System.Text.Json.Serialization;

namespace OrleansMl.Core.Training.Architectures.Numbers;

/// <summary>
/// The piecewise-linear encoding of a scaled number: one feature per pair of neighboring knots, which rises from 0 to 1 between them.
/// A value beyond the outer knots counts as the nearest one.
/// </summary>
/// <param name="Knots">Two or more, in ascending order.</param>
/// <param name="Means">The estimated mean of each feature.</param>
/// <param name="Variance">The estimated sum of the features' variances.</param>
/// <param name="IsSpread">Whether the values are known to vary so much that no single row is likely to stand out among a cohort's.</param>
public sealed record Ramps(
    IReadOnlyList<float> Knots,
    IReadOnlyList<float> Means,
    float Variance,
    bool IsSpread
)
{
    private const int SampledQuantiles = 200;

    /// <summary>The number of features.</summary>
    [JsonIgnore]
    public int Count => Knots.Count - 1;

    /// <summary>Creates the encoding for a distribution of scaled values.</summary>
    /// <param name="quantile">Returns the value below which a fraction of the values lie.</param>
    public static Ramps Of(IEnumerable<double> knots, Func<double, double> quantile, bool isSpread)
    {
        var ramps = new Ramps([.. knots.Select(knot => (float)knot).Distinct()], [], 0, isSpread);
        var rows = new float[SampledQuantiles][];
        for (var i = 0; i < rows.Length; i++)
        {
            rows[i] = new float[ramps.Count];
            ramps.Write((float)quantile((i + 0.5) / rows.Length), rows[i]);
        }

        var means = Enumerable.Range(0, ramps.Count).Select(i => rows.Average(row => row[i]));
        var squares = rows.Average(row => row.Sum(value => value * value));
        return ramps with { Means = [.. means], Variance = squares - means.Sum(m => m * m) };
    }

    /// <summary>Returns the distance between each feature's knots. As weights, these reproduce the scaled number, less the first knot.</summary>
    public float[] Widths() => [.. Knots.Zip(Knots.Skip(1), (low, high) => high - low)];

    /// <summary>Writes the features of a scaled value.</summary>
    public void Write(float scaled, Span<float> features)
    {
        for (var i = 0; i < Count; i++)
            features[i] = Math.Clamp((scaled - Knots[i]) / (Knots[i + 1] - Knots[i]), 0, 1);
    }
}
