using OrleansMl.Core.Search.Probes;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Labeling.Active;

/// <summary>Chooses rows that represent different clusters, by greedily solving the k-medoids problem on a sample.</summary>
internal static class DiverseRows
{
    private const int SampleRows = 500;
    private const int MaxCovering = 1_000;

    /// <summary>Returns the candidates that most reduce the distance from each candidate to its nearest chosen or covered row.</summary>
    /// <param name="features">All rows.</param>
    /// <param name="candidates">The rows to choose from. Of equally good rows, the earlier one is chosen.</param>
    /// <param name="covered">Rows that already represent their surroundings.</param>
    /// <param name="count">The number of rows to choose.</param>
    /// <param name="seed">Seeds the sample.</param>
    public static List<int> Choose(
        RowFeatures features,
        IReadOnlyList<int> candidates,
        IReadOnlyList<int> covered,
        int count,
        ulong seed
    )
    {
        var sample = Sample(candidates, Math.Max(SampleRows, 2 * count), seed);
        var distances = new float[sample.Length][];
        for (var i = 0; i < sample.Length; i++)
        {
            distances[i] = new float[sample.Length];
            for (var j = 0; j < i; j++)
            {
                var distance = features.SquaredDistance(sample[i], sample[j]);
                distances[j][i] = distance;
                distances[i][j] = distance;
            }
        }

        var farthest = distances.Select(row => row.Max()).DefaultIfEmpty().Max();
        var nearest = sample.Select(_ => farthest).ToArray();
        foreach (var row in Sample(covered, MaxCovering, seed))
            for (var i = 0; i < sample.Length; i++)
                nearest[i] = Math.Min(nearest[i], features.SquaredDistance(sample[i], row));

        var open = Enumerable.Range(0, sample.Length).ToList();
        var chosen = new List<int>();
        while (chosen.Count < count && open.Count > 0)
        {
            var best = open.MaxBy(i => Gain(nearest, distances[i]));
            open.Remove(best);
            chosen.Add(sample[best]);
            for (var i = 0; i < nearest.Length; i++)
                nearest[i] = Math.Min(nearest[i], distances[best][i]);
        }
        return chosen;
    }

    private static float Gain(float[] nearest, float[] distances)
    {
        var gain = 0f;
        for (var i = 0; i < nearest.Length; i++)
            gain += Math.Max(0, nearest[i] - distances[i]);
        return gain;
    }

    private static int[] Sample(IReadOnlyList<int> rows, int count, ulong seed)
    {
        int[] shuffled = [.. rows];
        if (shuffled.Length <= count)
            return shuffled;

        var random = new SplitMix64(seed);
        for (var i = 0; i < count; i++)
        {
            var other = i + (int)random.NextBelow(shuffled.Length - i);
            (shuffled[i], shuffled[other]) = (shuffled[other], shuffled[i]);
        }
        return shuffled[..count];
    }
}
