using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Reduces a free text to the one part of it that could give the target away.</summary>
internal static partial class TextViews
{
    private const int MinRowsWithWord = 5;

    /// <summary>Returns the first number in each text.</summary>
    public static InputView FirstNumber(DatasetColumn column, RowSample sample)
    {
        double[] numbers = [.. sample.Texts(column).Select(NumberIn)];
        return new InputView(
            $"the first number in {InputView.SubjectOf(column)}",
            numbers,
            IsOrdered: true,
            row => $"{numbers[row]}"
        );
    }

    /// <summary>
    /// Picks the word that best marks each class, and returns which of these words each text contains. One word a class is enough to
    /// find a label that was written into the text, and too few for a text that is merely informative.
    /// </summary>
    public static InputView Keywords(
        DatasetColumn column,
        RowSample sample,
        int[] rows,
        int[] classes
    )
    {
        var texts = sample.Texts(column);
        var classRows = rows.CountBy(row => classes[row]).ToDictionary();
        var wordRows = rows.SelectMany(row => WordsOf(texts[row]))
            .CountBy(word => word)
            .Where(word => word.Value >= MinRowsWithWord)
            .ToDictionary();
        var keywords = rows.SelectMany(row =>
                WordsOf(texts[row])
                    .Where(wordRows.ContainsKey)
                    .Select(word => (Word: word, Class: classes[row]))
            )
            .CountBy(pair => pair)
            .GroupBy(pair => pair.Key.Class)
            // The word with the best F1 score for the class.
            .Select(words =>
                words.MaxBy(pair =>
                    (double)pair.Value / (wordRows[pair.Key.Word] + classRows[words.Key])
                )
            )
            .OrderByDescending(pair => (double)pair.Value / wordRows[pair.Key.Word])
            .Select(pair => pair.Key.Word)
            .Take(InputView.FewValues - 1)
            .ToList();

        double[] found =
        [
            .. texts.Select(text => (double)keywords.FindIndex(WordsOf(text).Contains)),
        ];
        return new InputView(
            $"a keyword ({string.Join(", ", keywords.Distinct().Take(3).Select(word => $"'{word}'"))}) in {InputView.SubjectOf(column)}",
            found,
            IsOrdered: false,
            row => found[row] < 0 ? "absent" : $"'{keywords[(int)found[row]]}'"
        );
    }

    private static HashSet<string> WordsOf(string? text) =>
        [.. Word().Matches(text ?? "").Select(word => word.Value.ToLowerInvariant())];

    private static double NumberIn(string? text) =>
        double.TryParse(
            Number().Match(text ?? "").ValueSpan,
            CultureInfo.InvariantCulture,
            out var number
        )
            ? number
            : double.NaN;

    [GeneratedRegex(@"[\p{L}\p{M}\p{N}]{1,40}")]
    private static partial Regex Word();

    [GeneratedRegex(@"-?[0-9]{1,18}(?:\.[0-9]{1,18})?")]
    private static partial Regex Number();
}
