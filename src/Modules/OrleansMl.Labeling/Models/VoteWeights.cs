using OrleansMl.Core.Numerics;

namespace OrleansMl.Labeling.Models;

/// <summary>A fitted label model. All three kinds add up a score per class for each vote and take the softmax.</summary>
/// <param name="Weights">Features × classes.</param>
/// <param name="Offsets">The scores before any vote.</param>
internal sealed record VoteWeights(double[] Weights, double[] Offsets)
{
    private const int BlockRows = 4_096;

    /// <summary>Whether the fit stopped at its limit of iterations, before it had converged.</summary>
    public bool ReachedLimit { get; init; }

    /// <summary>The scores of a row without votes, if they are not <see cref="Offsets"/>.</summary>
    public double[]? Unvoted { get; init; }

    /// <summary>Writes the class probabilities of a row's features.</summary>
    public void Predict(int[] row, double[] probabilities)
    {
        (row.Length == 0 ? Unvoted ?? Offsets : Offsets).CopyTo(probabilities, 0);
        foreach (var feature in row)
            Add(feature, probabilities);
        Logits.Softmax(probabilities);
    }

    /// <summary>Returns the class probabilities of all rows, row by row.</summary>
    public float[] PredictAll(VoteFeatures features, CancellationToken cancellationToken)
    {
        var rows = features.Votes.Rows;
        var classes = features.Classes;
        var result = new float[checked(rows * classes)];
        var scores = new double[BlockRows * classes];
        var voted = new bool[BlockRows];
        for (var start = 0; start < rows; start += BlockRows)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var count = Math.Min(BlockRows, rows - start);
            Array.Clear(scores);
            Array.Clear(voted);
            for (var function = 0; function < features.Functions; function++)
            {
                var votes = features.Votes.Columns[function].AsSpan(start, count);
                for (var row = 0; row < count; row++)
                {
                    if (votes[row] < 0)
                        continue;
                    Add(
                        features.IndexOf(function, votes[row]),
                        scores.AsSpan(row * classes, classes)
                    );
                    voted[row] = true;
                }
            }

            for (var row = 0; row < count; row++)
            {
                var own = scores.AsSpan(row * classes, classes);
                var offsets = voted[row] ? Offsets : Unvoted ?? Offsets;
                for (var k = 0; k < classes; k++)
                    own[k] += offsets[k];
                Logits.Softmax(own);
                for (var k = 0; k < classes; k++)
                    result[((start + row) * classes) + k] = (float)own[k];
            }
        }
        return result;
    }

    private void Add(int feature, Span<double> scores)
    {
        for (var k = 0; k < scores.Length; k++)
            scores[k] += Weights[(feature * scores.Length) + k];
    }
}
