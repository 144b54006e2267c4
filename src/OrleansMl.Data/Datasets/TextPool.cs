using OrleansMl.Core.Datasets.Normalization;

namespace OrleansMl.Data.Datasets;

/// <summary>Interns a bounded number of a source's short strings. Not thread-safe.</summary>
internal sealed class TextPool
{
    private const int MaxCachedLength = 64;
    private const int MaxEntries = 65_536;

    // Keyed by source spelling, so that each string is normalized once.
    private readonly Dictionary<string, (string Exact, string Plain)>.AlternateLookup<
        ReadOnlySpan<char>
    > _texts = new Dictionary<string, (string, string)>().GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Returns a string as it is written, or as <see cref="PlainText"/>.</summary>
    public string Get(ReadOnlySpan<char> text, bool isExact)
    {
        if (text.Length <= MaxCachedLength && _texts.TryGetValue(text, out var known))
            return isExact ? known.Exact : known.Plain;

        if (text.Length > MaxCachedLength || _texts.Dictionary.Count == MaxEntries)
            return isExact ? text.ToString() : PlainText.Of(text);

        var plain = PlainText.Of(text);
        var exact = text.SequenceEqual(plain) ? plain : text.ToString();
        _texts.Dictionary[exact] = (exact, plain);
        return isExact ? exact : plain;
    }
}
