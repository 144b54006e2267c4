namespace OrleansMl.Labeling.Models;

/// <summary>The label model in which every vote counts the same.</summary>
internal static class MajorityVote
{
    // A single vote gives its class 90%.
    private const double SingleVoteOdds = 9;

    // The class frequencies of the rows with votes count as this many labeled rows without votes.
    private const double PriorRows = 5;

    // Small enough that they only break ties, and large enough to survive in 32-bit probabilities.
    private const double SpecificityWeight = 2e-3;
    private const double FrequencyWeight = 2e-5;

    /// <summary>
    /// A tie goes to the functions with the lower coverage, because a narrow rule is usually an exception to a broad one, and then to the
    /// more frequent class. A row without votes gets the class frequencies of the rows with votes.
    /// </summary>
    public static VoteWeights Fit(VoteFeatures features, int[][] sample)
    {
        var classes = features.Classes;
        var weights = new double[features.Count * classes];
        for (var i = 0; i < features.Count; i++)
        {
            var (function, vote, _) = features.All[i];
            weights[(i * classes) + vote] =
                Math.Log(SingleVoteOdds * (classes - 1))
                - (SpecificityWeight * Math.Log(features.Coverage[function]));
        }

        double[] frequencies = [.. Frequencies(features, sample).Select(f => Math.Log(f))];
        return new VoteWeights(weights, [.. frequencies.Select(f => f * FrequencyWeight)])
        {
            Unvoted = frequencies,
        };
    }

    /// <summary>Updates the probabilities of rows without votes with the known labels of such rows.</summary>
    public static VoteWeights WithLabels(
        VoteWeights majority,
        IReadOnlyList<(int[] Votes, short Label)> rows
    )
    {
        var counts = Array.ConvertAll(majority.Unvoted!, score => PriorRows * Math.Exp(score));
        foreach (var (_, label) in rows.Where(row => row.Votes.Length == 0))
            counts[label]++;
        return majority with { Unvoted = Array.ConvertAll(counts, count => Math.Log(count)) };
    }

    private static double[] Frequencies(VoteFeatures features, int[][] sample)
    {
        var counts = new double[features.Classes];
        Array.Fill(counts, 1);
        foreach (var row in sample)
        {
            foreach (var feature in row)
                counts[features.All[feature].Class] += 1.0 / row.Length;
        }

        var total = counts.Sum();
        return [.. counts.Select(count => count / total)];
    }
}
