namespace OrleansMl.Core.Search;

/// <summary>
/// Greedy ensemble selection (Caruana et al. 2004): repeatedly adds the model that lowers the loss of the mean prediction most. A
/// model may be added several times, which gives it more weight. The loss is that of out-of-fold predictions.
/// </summary>
internal sealed class EnsembleChoice
{
    private const int Rounds = 12;
    private const double MinProbability = 1e-15;

    /// <summary>The fraction of the loss that a larger ensemble must save.</summary>
    private const double MinGain = 1e-3;

    /// <summary>By candidate and row: the error of a number, or the probability of the true class.</summary>
    private readonly double[][] _outcomes;
    private readonly bool _isNumber;

    /// <param name="predictions">Each candidate's predictions: probabilities by row and class, probabilities of true, or numbers. NaN where there is none.</param>
    /// <param name="truths">Each row's class, 0 or 1, or number.</param>
    /// <param name="isNumber">True for regression, false for classification.</param>
    public EnsembleChoice(IReadOnlyList<float[]> predictions, float[] truths, bool isNumber)
    {
        _isNumber = isNumber;
        var classes = predictions[0].Length / Math.Max(1, truths.Length);
        var rows = Enumerable
            .Range(0, truths.Length)
            .Where(row => predictions.Any(prediction => !float.IsNaN(prediction[row * classes])))
            .ToArray();
        _outcomes =
        [
            .. predictions.Select(prediction =>
                Array.ConvertAll(rows, row => Outcome(prediction, row))
            ),
        ];

        double Outcome(float[] prediction, int row)
        {
            if (isNumber)
                return (double)prediction[row] - truths[row];
            if (classes > 1)
                return prediction[(row * classes) + (int)truths[row]];
            return truths[row] < 0.5f ? 1.0 - prediction[row] : prediction[row];
        }
    }

    /// <summary>Whether the loss of numbers is the absolute error instead of the squared error.</summary>
    public bool UsesAbsoluteError { get; init; }

    /// <summary>Returns how often each candidate is chosen.</summary>
    /// <param name="max">The most distinct candidates.</param>
    public int[] Choose(int max)
    {
        var counts = new int[_outcomes.Length];
        var sum = new double[_outcomes[0].Length];
        var best = counts.ToArray();
        var bestLoss = double.MaxValue;

        // A round without a gain does not end the selection: a weaker model may help only with a small weight.
        for (var round = 1; round <= Rounds; round++)
        {
            var isFull = counts.Count(count => count > 0) >= max;
            var (loss, next) = Enumerable
                .Range(0, counts.Length)
                .Where(i => counts[i] > 0 || !isFull)
                .Min(i => (Loss(sum, _outcomes[i], round), i));
            if (double.IsPositiveInfinity(loss))
                break;

            counts[next]++;
            for (var row = 0; row < sum.Length; row++)
                sum[row] += _outcomes[next][row];
            if (loss < bestLoss - (MinGain * Math.Abs(bestLoss)))
            {
                best = counts.ToArray();
                bestLoss = loss;
            }
        }
        return best;
    }

    /// <summary>Returns the loss of the mean of a sum and one more prediction; infinite if a prediction is missing.</summary>
    private double Loss(double[] sum, double[] more, int count)
    {
        var loss = 0.0;
        for (var row = 0; row < sum.Length; row++)
        {
            var mean = (sum[row] + more[row]) / count;
            if (_isNumber)
                loss += UsesAbsoluteError ? Math.Abs(mean) : mean * mean;
            else
                loss -= Math.Log(Math.Max(MinProbability, mean));
        }
        return sum.Length == 0 || double.IsNaN(loss) ? double.PositiveInfinity : loss / sum.Length;
    }
}
