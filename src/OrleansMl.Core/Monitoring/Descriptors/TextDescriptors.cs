using OrleansMl.Core.Explanations.Perturbation;

namespace OrleansMl.Core.Monitoring.Descriptors;

/// <summary>Summarizes a text in a few numbers, relative to the vocabulary of reference texts. Immutable.</summary>
internal sealed class TextDescriptors
{
    private const int MaxCharacters = 4_000;

    private readonly HashSet<string> _texts;
    private readonly Dictionary<string, int> _frequencies;

    public TextDescriptors(IEnumerable<string> reference)
    {
        _texts = [.. reference.Select(Shorten)];
        _frequencies = _texts.SelectMany(Words).CountBy(word => word).ToDictionary();
    }

    /// <summary>The names of the descriptors, in order.</summary>
    public static IReadOnlyList<string> Names { get; } =
    ["length", "unknown_words", "word_rarity", "non_letters"];

    /// <summary>Returns the part of a text that is described.</summary>
    public static string Shorten(string text) => text[..Math.Min(text.Length, MaxCharacters)];

    public double[] Of(string text)
    {
        text = Shorten(text);

        // A reference text does not count itself. Otherwise every new text would look unusual in comparison.
        var own = _texts.Contains(text) ? 1 : 0;
        int[] counts =
        [
            .. Words(text)
                .Select(word => _frequencies.GetValueOrDefault(word) - own)
                .DefaultIfEmpty(),
        ];
        return
        [
            text.Length,
            counts.Average(count => count == 0 ? 1.0 : 0),
            counts.Average(count => -RoughLog(count)),
            text.Average(c => char.IsLetter(c) || char.IsWhiteSpace(c) ? 0 : 1.0),
        ];
    }

    // Rounded, so that leaving one text out does not separate the reference from new texts with the same common words.
    private double RoughLog(int count) => Math.Round(Math.Log2((count + 1.0) / _texts.Count));

    private static IEnumerable<string> Words(string text) =>
        TextWords
            .Find(text, text.Length)
            .Select(word => text[word.Start..word.End].ToUpperInvariant())
            .Distinct();
}
