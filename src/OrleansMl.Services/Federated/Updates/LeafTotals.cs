using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Rounds.FixedPoint;
using OrleansMl.Core.Federated.Rounds.Strategies;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>Exact sums of update metadata, independent of order and of the number of leaves.</summary>
internal static class LeafTotals
{
    private const string First = "a";
    private const string Second = "b";
    private const string Whole = "whole";
    private const string Value = "value/";
    private const string Weight = "weight/";

    /// <summary>The device metric key of the mean loss.</summary>
    public const string Loss = "loss";

    /// <summary>The device metric key of the median update norm, which the job passes to the next round.</summary>
    public const string MedianNorm = "update_norm_median";

    /// <summary>Adds up a leaf's rows.</summary>
    /// <param name="updates">The accepted updates.</param>
    /// <param name="maxExamples">Caps an update's weight in the device metric means, in examples.</param>
    /// <param name="clipNorm">The round's clipping norm, or 0 for no clipping.</param>
    public static IReadOnlyDictionary<string, Int128> Sum(
        IEnumerable<UpdateEntry> updates,
        int maxExamples,
        double clipNorm
    )
    {
        var sums = new SortedDictionary<string, Int128>(StringComparer.Ordinal);
        foreach (var update in updates)
        {
            var metadata = update.Facts;
            Add(First, metadata.A);
            Add(Second, metadata.B);
            if (clipNorm > 0)
                Add(Whole, metadata.Norm <= clipNorm ? 1 : 0);
            var weight = Math.Min(metadata.Examples, maxExamples);
            if (double.IsFinite(metadata.Loss))
                Told(Loss, metadata.Loss, weight);
            foreach (var (name, value) in metadata.Metrics)
                Told(name, value, weight);
        }
        return sums;

        void Told(string name, double value, long weight)
        {
            Add(Value + name, value * weight);
            Add(Weight + name, weight);
        }

        void Add(string name, double value) =>
            sums[name] = sums.GetValueOrDefault(name) + ExactScalar.Of(value);
    }

    /// <summary>Creates the sums of a leaf that knows only its updates' total weight.</summary>
    public static IReadOnlyDictionary<string, Int128> OfWeight(long weight) =>
        new Dictionary<string, Int128> { [First] = ExactScalar.Of(weight) };

    /// <summary>A round's totals from its leaves.</summary>
    public static RoundTotals Totals(
        int round,
        long population,
        IReadOnlyList<LeafResult> leaves
    ) =>
        new(
            round,
            leaves.Sum(static leaf => leaf.Updates),
            population,
            ExactScalar.ToDouble(Sum(leaves, First)),
            ExactScalar.ToDouble(Sum(leaves, Second))
        );

    /// <summary>Counts the updates within the round's clipping norm.</summary>
    public static int CountUnclipped(IReadOnlyList<LeafResult> leaves) =>
        (int)ExactScalar.ToDouble(Sum(leaves, Whole));

    /// <summary>Averages each device metric, weighted by the example counts of the devices that reported it.</summary>
    public static IReadOnlyDictionary<string, double> Means(IReadOnlyList<LeafResult> leaves) =>
        leaves
            .SelectMany(static leaf => leaf.Scalars.Keys)
            .Where(static name => name.StartsWith(Weight, StringComparison.Ordinal))
            .Select(static name => name[Weight.Length..])
            .Distinct()
            .Order(StringComparer.Ordinal)
            .Where(name => Sum(leaves, Weight + name) > 0)
            .ToDictionary(
                static name => name,
                name =>
                    ExactScalar.ToDouble(Sum(leaves, Value + name))
                    / ExactScalar.ToDouble(Sum(leaves, Weight + name))
            );

    /// <summary>Returns the fraction of the round's examples on devices that chose each model. The total is below 1 if some updates changed nothing.</summary>
    public static IReadOnlyList<double> Shares(IReadOnlyList<LeafResult> leaves, int clusters)
    {
        var means = Means(leaves);
        return
        [
            .. Enumerable
                .Range(0, clusters)
                .Select(cluster => means.GetValueOrDefault(ClusterNames.Share(cluster))),
        ];
    }

    private static Int128 Sum(IReadOnlyList<LeafResult> leaves, string name) =>
        leaves.Aggregate(Int128.Zero, (sum, leaf) => sum + leaf.Scalars.GetValueOrDefault(name));
}
