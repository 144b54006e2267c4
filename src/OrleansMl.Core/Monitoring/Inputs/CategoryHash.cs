using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Incidents;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Encodes a category as 24 bits, which a float holds exactly, so that silos agree on its code without a common vocabulary.</summary>
internal static class CategoryHash
{
    private const int FoldedBits = 18;
    private const int SpellingBits = 6;

    public static int Of(string category)
    {
        var folded = SampledColumn.Fold(category);

        // Without letters, punctuation is no matter of spelling: 1.5 is not 15.
        var stem = folded.Any(char.IsLetter) ? folded : category;
        return (Take(stem, FoldedBits) << SpellingBits) | Take(category, SpellingBits);
    }

    /// <summary>Returns the part that the spellings of one category share.</summary>
    public static int Fold(int hash) => hash >> SpellingBits;

    private static int Take(string text, int bits) => (int)(KeyHash.Of(text) >> (64 - bits));
}
