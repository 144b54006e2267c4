using OrleansMl.Core.Datasets.Normalization;

namespace OrleansMl.Data.Datasets;

/// <summary>Interns a bounded number of a source's short strings. Not thread-safe.</summary>
/// <param name="isVerbatim">Whether strings keep their spelling instead of being normalized.</param>
internal sealed class TextPool(bool isVerbatim = false)
{
    private const int MaxCachedLength = 64;
    private const int MaxEntries = 65_536;

    // Keyed by source spelling, so that each string is normalized once.
    private readonly Dictionary<string, string>.AlternateLookup<ReadOnlySpan<char>> _texts =
        new Dictionary<string, string>().GetAlternateLookup<ReadOnlySpan<char>>();

    public string Get(ReadOnlySpan<char> text)
    {
        if (text.Length > MaxCachedLength)
            return Convert(text);
        if (_texts.TryGetValue(text, out var known))
            return known;
        var made = Convert(text);
        if (_texts.Dictionary.Count < MaxEntries)
            _texts[text] = made;
        return made;
    }

    private string Convert(ReadOnlySpan<char> text) =>
        isVerbatim ? text.ToString() : PlainText.Of(text);
}
