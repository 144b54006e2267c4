using System.Globalization;
using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;
using static System.FormattableString;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Reduces a free text to the one part of it that could give the target away.</summary>
internal static partial class TextViews
{
    private const int MinRowsWithWord = 5;

    /// <summary>A label that a program wrote has hardly any exceptions.</summary>
    private const double MinAgreement = 0.95;

    /// <summary>Returns the first number in each text.</summary>
    public static InputView FirstNumber(DatasetColumn column, RowSample sample)
    {
        double[] numbers = [.. sample.Texts(column).Select(NumberIn)];
        return new InputView(
            $"the first number in {InputView.SubjectOf(column)}",
            numbers,
            IsOrdered: true,
            row => Invariant($"{numbers[row]}")
        );
    }

    /// <summary>Keeps only whether a row has a text.</summary>
    public static InputView Presence(InputView text) =>
        new(
            text.Subject,
            Array.ConvertAll(text.Values, value => double.IsNaN(value) ? value : 0),
            IsOrdered: false,
            _ => "present"
        );

    /// <summary>
    /// Picks the word that best marks each class, and returns which of these words each text contains. In prose, typical words are
    /// what a classifier is meant to learn, so the result is null unless they look like a label that was written into the text.
    /// </summary>
    public static InputView? Keywords(
        DatasetColumn column,
        RowSample sample,
        SampledTarget target,
        bool isProse
    )
    {
        var texts = sample.Texts(column);
        var rows = target.Rows;
        var classes = target.Outcome.Slots;
        var classRows = rows.CountBy(row => classes[row]).ToDictionary();
        var wordRows = rows.SelectMany(row => WordsOf(texts[row]))
            .CountBy(word => word)
            .Where(word => word.Value >= MinRowsWithWord)
            .ToDictionary();
        var best = rows.SelectMany(row =>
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
            .ToList();
        var exact = best.Where(pair =>
                pair.Value
                >= MinAgreement * Math.Max(wordRows[pair.Key.Word], classRows[pair.Key.Class])
            )
            .ToDictionary(pair => pair.Key.Class, pair => pair.Key.Word);
        var marksAll = classRows.All(each =>
            each.Value < MinRowsWithWord || exact.ContainsKey(each.Key)
        );
        if (isProse && !IsWrittenLabel(exact, marksAll, texts, target))
            return null;

        var keywords = best.Select(pair => pair.Key.Word).Take(InputView.FewValues - 1).ToList();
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

    /// <summary>
    /// Recognizes labels by their names, or by a fixed position: first, last or after the same word. Both are required unless every class
    /// has a keyword.
    /// </summary>
    /// <param name="keywords">By class, the word that nearly all of its texts and nearly no others contain.</param>
    private static bool IsWrittenLabel(
        Dictionary<int, string> keywords,
        bool marksAll,
        IReadOnlyList<string?> texts,
        SampledTarget target
    )
    {
        var classes = target.Outcome.Slots;
        var marked = target.Rows.Where(row => keywords.ContainsKey(classes[row])).ToList();
        var named = marked.FindAll(row =>
            WordsOf(target.Format(row)).Contains(keywords[classes[row]])
        );
        return marksAll
            ? marked.Count > 0 && (named.Count == marked.Count || HasFixedPosition(marked))
            : HasFixedPosition(named);

        bool HasFixedPosition(List<int> rows) =>
            rows.SelectMany(row => PositionsOf(keywords[classes[row]], texts[row]))
                .CountBy(position => position)
                .Any(position => position.Value >= MinAgreement * MinAgreement * rows.Count);
    }

    private static IEnumerable<string> PositionsOf(string keyword, string? text)
    {
        var words = ListWords(text);
        if (words.IndexOf(keyword) is >= 0 and var first)
            yield return first == 0 ? "first" : $"after {words[first - 1]}";
        if (words.LastOrDefault() == keyword)
            yield return "last";
    }

    private static HashSet<string> WordsOf(string? text) => [.. ListWords(text)];

    private static List<string> ListWords(string? text) =>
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
