namespace OrleansMl.Core.Training.Leakage;

/// <summary>
/// What a single-input model predicts. Each row is a vector with one non-zero component: a number has one slot, and a class label is
/// one-hot. The squared error is then the usual one for numbers, and the Brier score for classes.
/// </summary>
/// <param name="Slots">Each row's non-zero component.</param>
/// <param name="Values">That component's value.</param>
/// <param name="SlotCount">The number of components.</param>
/// <param name="Weights">Each row's sampling weight.</param>
internal sealed record Outcome(int[] Slots, double[] Values, int SlotCount, double[] Weights)
{
    /// <summary>Treats each distinct value, NaN included, as a class.</summary>
    public static Outcome OfClasses(double[] labels, double[] weights)
    {
        var (slots, count) = Encode(labels);
        return new Outcome(slots, [.. labels.Select(_ => 1.0)], count, weights);
    }

    /// <summary>Centers the numbers, so that large values such as timestamps keep their precision in sums of squares.</summary>
    public static Outcome OfNumbers(double[] numbers, double[] weights)
    {
        var mean = numbers.Where(double.IsFinite).DefaultIfEmpty().Average();
        return new Outcome(
            new int[numbers.Length],
            [.. numbers.Select(number => number - mean)],
            1,
            weights
        );
    }

    /// <summary>Numbers the distinct values from 0.</summary>
    public static (int[] Codes, int Count) Encode(double[] values)
    {
        Dictionary<double, int> known = [];
        var codes = new int[values.Length];
        for (var row = 0; row < values.Length; row++)
        {
            known.TryAdd(values[row], known.Count);
            codes[row] = known[values[row]];
        }
        return (codes, known.Count);
    }
}
