using System.Runtime.CompilerServices;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>Scores a nearest-neighbor model. A trained model that scores far lower, even on its own training rows, underfits.</summary>
internal static class NeighborProbe
{
    private const int Neighbors = 7;
    private const int MaxQueries = 400;
    private const int MinRows = 50;

    /// <summary>Returns ROC AUC for two classes, accuracy for more and R² for a number, with the number of scored rows; null if there are too few.</summary>
    public static (double Score, int Rows)? Score(ProbeRows rows)
    {
        if (rows.Count < MinRows)
            return null;

        var queries = Math.Min(MaxQueries, rows.Count);
        var truths = new float[queries];
        var predictions = new float[queries];
        for (var i = 0; i < queries; i++)
        {
            var row = (int)((long)i * rows.Count / queries);
            var targets = NearestTargets(rows, row);
            truths[i] = rows.Targets[row];
            predictions[i] = rows.Classes > 2 ? Mode(targets) : targets.Sum() / Neighbors;
        }

        if (rows.Classes > 2)
            return (
                (double)Enumerable.Range(0, queries).Count(i => truths[i] == predictions[i])
                    / queries,
                queries
            );
        if (rows.Classes == 0)
            return (RSquared(truths, predictions), queries);

        // The precision of ROC AUC depends on the rarer class.
        var positives = Array.ConvertAll(truths, truth => truth > 0);
        var count = positives.Count(isPositive => isPositive);
        return RocAuc.Compute(predictions, positives) is { } auc
            ? (auc, 2 * Math.Min(count, queries - count))
            : null;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static float[] NearestTargets(ProbeRows rows, int query)
    {
        var distances = new float[Neighbors];
        var targets = new float[Neighbors];
        Array.Fill(distances, float.MaxValue);

        // Adjacent rows often belong to one entity or time, and would give the answer away.
        var gap = rows.Count / 100;
        var features = rows.Row(query);
        for (var row = 0; row < rows.Count; row++)
        {
            var distance = VectorSums.SquaredDistance(features, rows.Row(row));
            if (distance >= distances[^1] || Math.Abs(row - query) <= gap)
                continue;

            var place = Neighbors - 1;
            for (; place > 0 && distances[place - 1] > distance; place--)
            {
                distances[place] = distances[place - 1];
                targets[place] = targets[place - 1];
            }
            distances[place] = distance;
            targets[place] = rows.Targets[row];
        }
        return targets;
    }

    private static float Mode(float[] classes)
    {
        var mode = classes[0];
        foreach (var candidate in classes)
        {
            if (classes.AsSpan().Count(candidate) > classes.AsSpan().Count(mode))
                mode = candidate;
        }
        return mode;
    }

    private static double RSquared(float[] truths, float[] predictions)
    {
        var mean = truths.Average();
        var total = truths.Sum(truth => Math.Pow(truth - mean, 2));
        return total > 0 ? 1 - (VectorSums.SquaredDistance(truths, predictions) / total) : 0;
    }
}
