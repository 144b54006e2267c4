using OrleansMl.Core.Serving.Rows;

namespace OrleansMl.Core.Watching.Quality;

/// <summary>Matches a true label to a model's class when the two are spelled differently, such as <c>yes</c> and <c>true</c>.</summary>
internal static class ClassSpelling
{
    /// <summary>Returns the model's spelling of a label, or the label itself if it matches no class of the prediction.</summary>
    public static string Match(PredictedValue prediction, string label)
    {
        if (prediction.Label is not { } predicted || predicted == label)
            return label;
        if (prediction.Probabilities is not { } probabilities)
        {
            // The other classes are unknown here, and 'N' and 'F' may be two of them.
            var isSame =
                (bool.TryParse(predicted, out _) || bool.TryParse(label, out _))
                && BooleanText.Read(predicted) is not null
                && BooleanText.Read(predicted) == BooleanText.Read(label);
            return isSame || WithoutZeroFraction(label) == predicted ? predicted : label;
        }

        if (probabilities.ContainsKey(label))
            return label;
        if (probabilities.Count == 2 && BooleanText.Read(label) is { } value)
        {
            var (first, second) = (probabilities.Keys.First(), probabilities.Keys.Last());
            if (
                BooleanText.Read(first) is { } isFirstTrue
                && BooleanText.Read(second) == !isFirstTrue
            )
                return value == isFirstTrue ? first : second;
        }

        var integer = WithoutZeroFraction(label);
        return probabilities.ContainsKey(integer) ? integer : label;
    }

    // pandas turns 1 into 1.0 in a column with missing values.
    private static string WithoutZeroFraction(string label) =>
        label.EndsWith(".0", StringComparison.Ordinal) ? label[..^2] : label;
}
