namespace OrleansMl.Core.Search.Probes;

/// <summary>The TF-IDF vector of a row's text, of length 1 unless the row has no known word.</summary>
/// <param name="Words">Positions in the vocabulary, ascending.</param>
/// <param name="Weights">One per word.</param>
internal readonly record struct WordVector(int[] Words, float[] Weights)
{
    public static WordVector Empty { get; } = new([], []);

    public float SquaredDistance(WordVector other)
    {
        var product = 0f;
        for (int i = 0, j = 0; i < Words.Length && j < other.Words.Length; )
        {
            if (Words[i] == other.Words[j])
                product += Weights[i++] * other.Weights[j++];
            else if (Words[i] < other.Words[j])
                i++;
            else
                j++;
        }
        return Math.Max(0, Math.Sign(Words.Length) + Math.Sign(other.Words.Length) - (2 * product));
    }
}
