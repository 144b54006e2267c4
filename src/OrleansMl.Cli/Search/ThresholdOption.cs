using System.CommandLine;
using System.Globalization;
using OrleansMl.Contracts;

namespace OrleansMl.Cli.Search;

/// <summary>The <c>--threshold</c> option of <c>oml auto</c>.</summary>
internal static class ThresholdOption
{
    private const string Forms =
        "0.2, f1, recall=0.9, precision=0.9 or false_positive_cost=1,false_negative_cost=10";

    public static Option<string?> AddTo(Command command) =>
        command.Option<string?>(
            "--threshold GOAL",
            $"The decision threshold for binary classification. A number sets a fixed threshold. To tune the threshold automatically, pass a goal instead. The goal can be the best F1 score, a target recall or precision, or the lowest misclassification cost. Examples: {Forms}."
        );

    /// <summary>Converts the option to the value of the search document's key, which the gateway checks.</summary>
    /// <exception cref="InvalidInputException">It has none of the forms.</exception>
    public static object? Parse(string? text)
    {
        if (text is null or "f1")
            return text;
        if (Number(text) is { } value)
            return value;

        var goal = new Dictionary<string, double>();
        foreach (var pair in text.Split(','))
        {
            if (
                pair.Split('=', StringSplitOptions.TrimEntries) is not [var key, var written]
                || Number(written) is not { } number
                || !goal.TryAdd(key, number)
            )
                throw new InvalidInputException($"--threshold: expected {Forms}, got '{text}'.");
        }
        return goal;
    }

    private static double? Number(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && double.IsFinite(number)
            ? number
            : null;
}
