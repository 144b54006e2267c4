using System.Buffers;
using System.Globalization;
using OrleansMl.Core.Datasets;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Voters;

/// <summary>Votes if a text contains any of some words or phrases.</summary>
internal sealed class KeywordVoter : Voter
{
    private readonly SearchValues<string> _search;
    private readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> _keywords;
    private readonly int[] _lengths;
    private readonly bool _wholeWords;
    private readonly short _vote;

    public KeywordVoter(LabelingFunctionDocument function, short vote)
    {
        var comparison =
            function.CaseSensitive == true
                ? StringComparison.Ordinal
                : StringComparison.OrdinalIgnoreCase;
        string[] keywords = [.. function.Keywords!];
        _search = SearchValues.Create(keywords, comparison);
        _keywords = keywords
            .ToHashSet(StringComparer.FromComparison(comparison))
            .GetAlternateLookup<ReadOnlySpan<char>>();
        _lengths = [.. keywords.Select(keyword => keyword.Length).Distinct()];
        _wholeWords = function.WholeWords ?? true;
        _vote = vote;
    }

    public override int Vote(
        IReadOnlyList<ColumnBatch> columns,
        Span<short> votes,
        CancellationToken cancellationToken
    )
    {
        var texts = columns[0].Texts!;
        for (var row = 0; row < votes.Length; row++)
            votes[row] = Matches(texts[row]) ? _vote : LabelClasses.None;

        return 0;
    }

    private bool Matches(ReadOnlySpan<char> text)
    {
        for (var start = 0; start < text.Length; start++)
        {
            var distance = text[start..].IndexOfAny(_search);
            if (distance < 0)
                return false;

            start += distance;
            if (!_wholeWords || IsWordAt(text, start))
                return true;
        }
        return false;
    }

    private bool IsWordAt(ReadOnlySpan<char> text, int start)
    {
        if (!IsBoundary(text, start))
            return false;

        foreach (var length in _lengths)
        {
            if (
                start + length <= text.Length
                && IsBoundary(text, start + length)
                && _keywords.Contains(text.Slice(start, length))
            )
                return true;
        }
        return false;
    }

    private static bool IsBoundary(ReadOnlySpan<char> text, int position) =>
        position == 0
        || position == text.Length
        || !IsPartOfWord(text[position - 1])
        || !IsPartOfWord(text[position]);

    private static bool IsPartOfWord(char character) =>
        !IsWrittenWithoutSpaces(character)
        && (
            char.IsLetterOrDigit(character)
            || char.GetUnicodeCategory(character)
                is UnicodeCategory.NonSpacingMark
                    or UnicodeCategory.SpacingCombiningMark
        );

    // Thai, Lao, Burmese, Khmer, Japanese and Chinese texts do not mark where words end.
    private static bool IsWrittenWithoutSpaces(char character) =>
        character
            is (>= '\u0E00' and <= '\u0EFF')
                or (>= '\u1000' and <= '\u109F')
                or (>= '\u1780' and <= '\u17FF')
                or (>= '\u3040' and <= '\u30FF')
                or (>= '\u3400' and <= '\u9FFF');
}
