using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Search.ModelTypes;

/// <summary>A naive Bayes classifier on hashed words. One pass gives it what a large table knows of words that are too rare for a sample.</summary>
internal sealed class WordEvidence(int classes)
{
    private const int Buckets = 1 << 18;

    /// <summary>A word's rates are shrunk toward the overall ones as by this many rows.</summary>
    private const double PriorRows = 4;

    private static readonly TextTransform Tokenizer = new(Buckets);

    private readonly int[] _counts = new int[Buckets * classes];
    private readonly long[] _totals = new long[classes];

    /// <summary>Learns from the texts of one row.</summary>
    public void Add(IEnumerable<string?> texts, int label)
    {
        foreach (var bucket in BucketsOf(texts))
        {
            _counts[(bucket * classes) + label]++;
            _totals[label]++;
        }
    }

    /// <summary>Returns the log-likelihood ratio of each class; 0 for a class without words.</summary>
    public float[] Score(IEnumerable<string?> texts)
    {
        var scores = new float[classes];
        var total = (double)_totals.Sum();
        foreach (var bucket in BucketsOf(texts))
        {
            var counts = _counts[(bucket * classes)..((bucket + 1) * classes)];
            var rows = counts.Sum();
            for (var label = 0; label < classes; label++)
            {
                if (_totals[label] > 0)
                    scores[label] += (float)
                        Math.Log(
                            ((counts[label] * total / _totals[label]) + PriorRows)
                                / (rows + PriorRows)
                        );
            }
        }
        return scores;
    }

    private static IEnumerable<int> BucketsOf(IEnumerable<string?> texts)
    {
        List<long> words = [];
        foreach (var text in texts)
            Tokenizer.AddTerms(text, words, words);
        return words.Select(word => (int)(word % Buckets));
    }
}
