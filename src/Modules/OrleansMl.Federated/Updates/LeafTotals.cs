using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds.FixedPoint;

namespace OrleansMl.Federated.Updates;

/// <summary>Exact sums of update metadata, independent of order and of the number of leaves.</summary>
internal static class LeafTotals
{
    private const string First = "a";
    private const string Second = "b";
    private const string Whole = "whole";
    private const string Value = "value/";
    private const string Weight = "weight/";
    private const string LargeValue = "large/";
    private const string Undefined = "undefined/";
    private const string Capped = "capped";
    private const string Examples = "examples";

    /// <summary>Larger metrics, such as the squared error of prices, are summed in units of 2^<see cref="LargeBits"/>, so that the sum cannot overflow.</summary>
    private const double MaxSmallValue = 1 << 20;
    private const int LargeBits = 40;

    /// <summary>The device metric key of the mean loss.</summary>
    public const string Loss = "loss";

    /// <summary>The device metric key of the median update norm, which the job passes to the next round.</summary>
    public const string MedianNorm = "update_norm_median";

    public static bool CanAverage(double metric) =>
        Math.Abs(metric) <= Math.ScaleB(MaxSmallValue, LargeBits);

    /// <summary>Adds up a leaf's rows.</summary>
    /// <param name="updates">The accepted updates.</param>
    /// <param name="maxExamples">Caps an update's weight in the device metric means, in examples.</param>
    /// <param name="clipNorm">The round's clipping norm, or 0 for no clipping.</param>
    public static IReadOnlyDictionary<string, Int128> Sum(
        IReadOnlyCollection<UpdateEntry> updates,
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
            sums[Examples] =
                sums.GetValueOrDefault(Examples) + Math.Min(metadata.Examples, int.MaxValue);
            if (clipNorm > 0)
                Add(Whole, metadata.Norm <= clipNorm ? 1 : 0);
            if (metadata.Examples > maxExamples)
                Add(Capped, 1);

            if (double.IsFinite(metadata.Loss))
                AddMetric(Loss, metadata.Loss, metadata);
            foreach (var (name, value) in metadata.Metrics)
                AddMetric(name, value, metadata);
            foreach (var name in metadata.UndefinedMetrics ?? [])
                Add(Undefined + name, 1);
        }

        var facts = updates.Select(static update => update.Facts).ToList();
        ExampleCounts.AddTo(
            sums,
            SkippedExamples.Prefix,
            facts.Select(static each => each.Skipped)
        );
        ExampleCounts.AddTo(
            sums,
            FlaggedExamples.Prefix,
            facts.Select(static each => each.Flagged)
        );
        return sums;

        void AddMetric(string name, double value, UpdateMetadata metadata)
        {
            var weight = Math.Min(
                metadata.MetricExamples?.GetValueOrDefault(name, metadata.Examples)
                    ?? metadata.Examples,
                maxExamples
            );
            var (key, scaled) =
                Math.Abs(value) <= MaxSmallValue
                    ? (Value + name, value)
                    : (LargeValue + name, Math.ScaleB(value, -LargeBits));
            sums[key] = sums.GetValueOrDefault(key) + (ExactScalar.Of(scaled) * weight);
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
                    (
                        ExactScalar.ToDouble(Sum(leaves, Value + name))
                        + Math.ScaleB(
                            ExactScalar.ToDouble(Sum(leaves, LargeValue + name)),
                            LargeBits
                        )
                    ) / ExactScalar.ToDouble(Sum(leaves, Weight + name))
            );

    /// <summary>Says which of the devices' reports did not count in full.</summary>
    public static IEnumerable<string> FindNotes(
        FederatedSpec spec,
        IReadOnlyList<LeafResult> leaves
    )
    {
        var updates = leaves.Sum(static leaf => leaf.Updates);
        var limit = spec.Work.MaxExamples;
        const string Advice = "Raise work.max_examples to weight devices by all their examples.";
        if (spec.Privacy is null && ExactScalar.ToDouble(Sum(leaves, Capped)) is > 0 and var capped)
            yield return $"{capped:N0} of {updates:N0} devices have more than {limit:N0} examples, and were weighted as if they had that many. {Advice}";

        foreach (var note in SkippedExamples.FindNotes(leaves, "training"))
            yield return note;
        foreach (var note in FlaggedExamples.FindUnknown(leaves, (long)Sum(leaves, Examples)))
            yield return note;

        // Masks hide the devices' counts, but not their total.
        if (
            spec is { Secure: not null, Privacy: null }
            && limit > 1
            && ExactScalar.ToDouble(Sum(leaves, First)) >= (double)limit * updates / 2
        )
            yield return $"The devices' mean number of examples is close to the limit of {limit:N0}, so some were probably weighted as if they had only that many. {Advice}";

        foreach (
            var name in leaves
                .SelectMany(static leaf => leaf.Scalars.Keys)
                .Where(static name => name.StartsWith(Undefined, StringComparison.Ordinal))
                .Distinct()
                .Order(StringComparer.Ordinal)
                .Take(10)
        )
            yield return $"The mean of '{name[Undefined.Length..]}' leaves out {ExactScalar.ToDouble(Sum(leaves, name)):N0} of {updates:N0} devices, whose value is NaN, infinite or above 10^18. Their updates count.";
    }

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
