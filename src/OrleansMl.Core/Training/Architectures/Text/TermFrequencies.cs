using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Training.Architectures.Text;

/// <summary>Fits a TF-IDF transform to texts: its inverse document frequencies, and its vocabulary if it has one.</summary>
public static class TermFrequencies
{
    /// <summary>A term of a single text says nothing about other texts.</summary>
    private const int MinTexts = 2;

    /// <summary>A word has about a dozen character n-grams, which would otherwise drown it out.</summary>
    private const double WordWeight = 2;

    /// <summary>Bounds the memory for counting to about 150 MB.</summary>
    private const int MaxCountedTerms = 4_000_000;

    /// <summary>The most texts on which the effect of a full vocabulary is measured.</summary>
    private const int MaxSampledTexts = 1_000;

    /// <summary>Returns the fitted transform. The same texts in the same order give the same result.</summary>
    public static TextTransform Fit(TextTransform text, IEnumerable<string?> texts) =>
        text.HasVocabulary ? FitVocabulary(text, texts) : FitBuckets(text, texts);

    private static TextTransform FitBuckets(TextTransform text, IEnumerable<string?> texts)
    {
        var rows = 0;
        var frequencies = new int[text.Width];
        var counts = new float[text.Width];
        foreach (var each in texts)
        {
            rows++;
            foreach (var bucket in text.Count(each, counts))
                frequencies[bucket]++;
        }
        return text with
        {
            Idf = Array.ConvertAll(frequencies, frequency => Idf(frequency, rows, weight: 1)),
            MeanTerms = (int)(frequencies.Sum(frequency => (long)frequency) / Math.Max(1, rows)),
        };
    }

    private static TextTransform FitVocabulary(TextTransform text, IEnumerable<string?> texts)
    {
        Dictionary<long, (int Texts, int LastRow)> words = [],
            characters = [];
        List<long> wordTerms = [],
            characterTerms = [];
        PriorityQueue<string?, ulong> sample = new();
        var rows = 0;
        foreach (var each in texts)
        {
            rows++;
            sample.Enqueue(each, SplitMix64.Hash((ulong)rows));
            if (sample.Count > MaxSampledTexts)
                sample.Dequeue();

            text.AddTerms(each, wordTerms, characterTerms);
            Count(wordTerms, words, rows);
            Count(characterTerms, characters, rows);
        }

        // Character n-grams are more frequent than words, so half of the vocabulary is reserved for words.
        var ofWords = MostFrequent(words, WordWeight);
        var ofCharacters = MostFrequent(characters, weight: 1);
        var terms = ofWords
            .Take(Math.Max(text.MaxTerms / 2, text.MaxTerms - ofCharacters.Count))
            .Concat(ofCharacters)
            .DistinctBy(term => term.Hash)
            .Take(text.MaxTerms)
            // A layer needs at least one input. No term has the hash 0.
            .DefaultIfEmpty((Hash: 0L, Texts: 0, Weight: 1.0))
            .OrderBy(term => term.Hash)
            .ToList();
        return text with
        {
            Width = terms.Count,
            Vocabulary = terms.ConvertAll(term => term.Hash),
            Idf = terms.ConvertAll(term => Idf(term.Texts, rows, term.Weight)),
            MeanTerms = (int)(terms.Sum(term => (long)term.Texts) / Math.Max(1, rows)),
            Omitted =
                terms.Count < text.MaxTerms
                    ? null
                    : MeasureOmitted(
                        text,
                        [.. terms.Select(term => term.Hash)],
                        [.. sample.UnorderedItems.Select(item => item.Element)]
                    ),
        };
    }

    private static (double Texts, double Terms) MeasureOmitted(
        TextTransform text,
        HashSet<long> vocabulary,
        List<string?> sample
    )
    {
        var counts = sample.ConvertAll(each =>
        {
            List<long> terms = [];
            text.AddTerms(each, terms, terms);
            return (All: terms.Count, Omitted: terms.Count(term => !vocabulary.Contains(term)));
        });
        return (
            counts.Average(count => count.Omitted > 0 ? 1.0 : 0),
            counts.Sum(count => (double)count.Omitted)
                / Math.Max(1, counts.Sum(count => (long)count.All))
        );
    }

    /// <summary>Counts a text once for each of its distinct terms, and empties the list.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Count(
        List<long> terms,
        Dictionary<long, (int Texts, int LastRow)> counts,
        int row
    )
    {
        foreach (var term in terms)
        {
            ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(counts, term, out _);
            if (count.LastRow != row)
                count = (count.Texts + 1, row);
        }
        terms.Clear();

        if (counts.Count < MaxCountedTerms)
            return;
        for (var rare = 1; counts.Count > MaxCountedTerms / 2; rare++)
        {
            foreach (var (term, count) in counts)
            {
                if (count.Texts <= rare)
                    counts.Remove(term);
            }
        }
    }

    private static List<(long Hash, int Texts, double Weight)> MostFrequent(
        Dictionary<long, (int Texts, int LastRow)> counts,
        double weight
    ) =>
        [
            .. counts
                .Where(term => term.Value.Texts >= MinTexts)
                .OrderByDescending(term => term.Value.Texts)
                .ThenBy(term => term.Key)
                .Select(term => (term.Key, term.Value.Texts, weight)),
        ];

    // Smoothed as in scikit-learn, and rounded to keep the plan's JSON short.
    private static float Idf(int frequency, int rows, double weight) =>
        (float)Math.Round(weight * (1 + Math.Log((1.0 + rows) / (1 + frequency))), 3);
}
