using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Values;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>Recognizes a column's values as words for false and true.</summary>
internal static class BooleanWords
{
    private const int Plain = 2;

    /// <summary>Recognizes two values as a (false, true) pair in their original spelling; null if they are not one.</summary>
    /// <param name="second">Null if the column has a single value, which suffices only for the least ambiguous words.</param>
    public static (string False, string True)? Of(string first, string? second)
    {
        var pairs = second is null ? BooleanText.Pairs[..Plain] : BooleanText.Pairs;
        foreach (var (no, yes) in pairs)
        {
            if (Is(first, no) && (second is null || Is(second, yes)))
                return (first, second ?? Like(yes, first));
            if (Is(first, yes) && (second is null || Is(second, no)))
                return (second ?? Like(no, first), first);
        }
        return null;
    }

    /// <summary>Whether a column's only value may turn out to be one of a pair.</summary>
    public static bool MayBePartOfPair(string word) => BooleanText.ReadWord(word) is not null;

    /// <summary>Reads any of the words, and 1 and 0.</summary>
    public static bool TryParse(ReadOnlySpan<char> cell, out bool value)
    {
        var read = BooleanText.Read(cell) ?? ValueText.ToBoolean(cell.ToString());
        value = read == true;
        return read is not null;
    }

    private static bool Is(string word, string other) =>
        word.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static string Like(string word, string other) =>
        char.IsLower(other[0]) ? word
        : other.Length > 1 && char.IsLower(other[1]) ? char.ToUpperInvariant(word[0]) + word[1..]
        : word.ToUpperInvariant();
}
