using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>Matches a true label to a model's class when the two are spelled differently, such as <c>yes</c> and <c>true</c>.</summary>
internal static class ClassSpelling
{
    // A vocabulary is kept as long as its list, and consecutive predictions nearly always have the same classes.
    [ThreadStatic]
    private static string[]? _lastClasses;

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
            return
                isSame
                || ValueText.ToKey(label) == ValueText.ToKey(predicted)
                || IsSameWord(predicted, label)
                ? predicted
                : label;
        }

        if (probabilities.ContainsKey(label))
            return label;
        var isComplete = probabilities.Count < PredictedValue.MaxClasses;
        return Find(ClassesOf(probabilities), label, isComplete) ?? label;
    }

    /// <summary>Returns the class that a label means, or null if there is none. Letter case is ignored if only one class matches.</summary>
    /// <param name="classes">The model's classes.</param>
    /// <param name="label">The true label.</param>
    /// <param name="isComplete">Whether the model has no other classes.</param>
    public static string? Find(IReadOnlyList<string> classes, string label, bool isComplete = true)
    {
        if (Vocabulary.Of(classes).Find(label) is { } known)
            return known;

        label = ValueText.Normalize(label);
        var matches = classes
            .Where(name => name.Equals(label, StringComparison.OrdinalIgnoreCase))
            .ToList();
        return matches is [var only] && (isComplete || IsSameWord(only, label)) ? only : null;
    }

    private static string[] ClassesOf(IReadOnlyDictionary<string, double> probabilities)
    {
        if (
            _lastClasses?.Length != probabilities.Count
            || !_lastClasses.All(probabilities.ContainsKey)
        )
            _lastClasses = [.. probabilities.Keys.Order(StringComparer.Ordinal)];
        return _lastClasses;
    }

    // Where some classes are unknown, 'a' and 'A' may be two of them.
    private static bool IsSameWord(string name, string label) =>
        label.Length > 1 && name.Equals(label, StringComparison.OrdinalIgnoreCase);
}
