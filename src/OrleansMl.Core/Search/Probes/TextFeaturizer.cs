using System.Text;

namespace OrleansMl.Core.Search.Probes;

/// <summary>Turns free text into TF-IDF vectors over the words that occur in at least two rows.</summary>
internal static class TextFeaturizer
{
    private const int MaxCharacters = 4_000;
    private const int MaxVocabulary = 20_000;

    // From here on, Unicode holds the scripts of East Asia, which have no spaces between words.
    private const char FirstIdeograph = '\u2e80';

    public static (int Vocabulary, WordVector[] Rows) Build(
        IReadOnlyList<string?[]> columns,
        int rows,
        bool keepsDigits
    )
    {
        var ids = new Dictionary<string, int>(StringComparer.Ordinal);
        var frequencies = new List<int>();
        var found = new int[rows][];
        for (var row = 0; row < rows; row++)
        {
            var distinct = new HashSet<int>();
            foreach (
                var word in columns.SelectMany(column => Split(column[row] ?? "", keepsDigits))
            )
            {
                if (ids.TryAdd(word, ids.Count))
                    frequencies.Add(0);
                if (distinct.Add(ids[word]))
                    frequencies[ids[word]]++;
            }
            found[row] = [.. distinct];
        }

        int[] kept =
        [
            .. Enumerable
                .Range(0, frequencies.Count)
                .Where(id => frequencies[id] > 1)
                .OrderByDescending(id => frequencies[id])
                .Take(MaxVocabulary),
        ];
        var positions = kept.Index().ToDictionary(word => word.Item, word => word.Index);
        float[] weights = [.. kept.Select(id => 1 + MathF.Log((float)rows / frequencies[id]))];
        return (kept.Length, [.. found.Select(words => Weigh(words, positions, weights))]);
    }

    private static WordVector Weigh(int[] ids, Dictionary<int, int> positions, float[] weights)
    {
        int[] words = [.. ids.Where(positions.ContainsKey).Select(id => positions[id]).Order()];
        if (words.Length == 0)
            return WordVector.Empty;

        var length = MathF.Sqrt(words.Sum(word => weights[word] * weights[word]));
        return new WordVector(words, [.. words.Select(word => weights[word] / length)]);
    }

    // Digits become zeros, so that all telephone numbers or prices of one shape are one word.
    private static IEnumerable<string> Split(string text, bool keepsDigits)
    {
        var word = new StringBuilder();
        foreach (var character in text.Take(MaxCharacters).Append(' '))
        {
            if (character < FirstIdeograph && char.IsLetterOrDigit(character))
            {
                word.Append(
                    char.IsDigit(character) && !keepsDigits ? '0' : char.ToLowerInvariant(character)
                );
                continue;
            }

            if (word.Length > 0)
                yield return word.ToString();
            word.Clear();
            if (!char.IsWhiteSpace(character))
                yield return character.ToString();
        }
    }
}
