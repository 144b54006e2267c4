using System.Numerics.Tensors;

namespace OrleansMl.Core.Explanations.Scores;

/// <summary>Scores that are weighted sums of the encoded features.</summary>
/// <remarks>
/// A weighted sum has no interactions, so a feature adds the same amount to every coalition. Its interventional Shapley value is its weight
/// times its distance from its mean in the background, and a column's value is the sum over its features.
/// </remarks>
/// <param name="Weights">For each score, one weight per feature.</param>
/// <param name="Bias">The constant term of each score.</param>
public sealed record LinearScores(double[][] Weights, double[] Bias) : ScoreLayer(Bias)
{
    /// <inheritdoc/>
    public override string Method => "linear";

    /// <inheritdoc/>
    public override int Width => Weights[0].Length;

    internal override long Attribute(
        int score,
        double weight,
        EncodedRows rows,
        IReadOnlyList<double[]> contributions,
        CancellationToken cancellationToken
    )
    {
        var mean = new double[Width];
        foreach (var row in rows.Background)
            TensorPrimitives.Add(mean, row.AsSpan(0, Width), mean);
        TensorPrimitives.Divide(mean, rows.Background.Count, mean);

        var factor = weight * Scale[score];
        foreach (var (row, sums) in rows.Rows.Zip(contributions))
        {
            for (var i = 0; i < mean.Length; i++)
                sums[rows.Players[i]] += factor * Weights[score][i] * (row[i] - mean[i]);
        }
        return (long)rows.Rows.Count * Width;
    }

    private protected override void AddTerms(double[] row, double[] scores)
    {
        for (var i = 0; i < scores.Length; i++)
            scores[i] += TensorPrimitives.Dot<double>(Weights[i], row.AsSpan(0, Width));
    }
}
