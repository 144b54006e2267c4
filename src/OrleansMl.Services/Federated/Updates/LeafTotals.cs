using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Rounds.FixedPoint;
using OrleansMl.Core.Federated.Rounds.Strategies;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>Sums of updates' facts, exact: the same for any order and any number of leaves.</summary>
internal static class LeafTotals
{
    private const string First = "a";
    private const string Second = "b";
    private const string Whole = "whole";
    private const string Value = "value/";
    private const string Weight = "weight/";

    /// <summary>The name of the mean loss among what devices told.</summary>
    public const string Loss = "loss";

    /// <summary>The name of the median of the updates' norms among what devices told; the job hands it to the next round.</summary>
    public const string MedianNorm = "update_norm_median";

    /// <summary>Adds up a leaf's rows.</summary>
    /// <param name="updates">Those that count.</param>
    /// <param name="mostExamples">In the means of what devices told, an update weighs at most as much as one of so many.</param>
    /// <param name="clipNorm">The norm to which the round clips; 0: it doesn't.</param>
    public static IReadOnlyDictionary<string, Int128> Sum(
        IEnumerable<UpdateEntry> updates,
        int mostExamples,
        double clipNorm
    )
    {
        var sums = new SortedDictionary<string, Int128>(StringComparer.Ordinal);
        foreach (var update in updates)
        {
            var facts = update.Facts;
            Add(First, facts.A);
            Add(Second, facts.B);
            if (clipNorm > 0)
                Add(Whole, facts.Norm <= clipNorm ? 1 : 0);
            var weight = Math.Min(facts.Examples, mostExamples);
            if (double.IsFinite(facts.Loss))
                Told(Loss, facts.Loss, weight);
            foreach (var (name, value) in facts.Metrics)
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

    /// <summary>The sums of a leaf that knows nothing of its updates but how much they weigh together.</summary>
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

    /// <summary>Updates that were not longer than the norm to which the round clipped.</summary>
    public static int CountWhole(IReadOnlyList<LeafResult> leaves) =>
        (int)ExactScalar.ToDouble(Sum(leaves, Whole));

    /// <summary>Means of what devices told, each weighted by the examples of those that told it.</summary>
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

    /// <summary>Each model's share of the round's examples, by the devices that chose it; together less than 1 where updates changed nothing.</summary>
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
