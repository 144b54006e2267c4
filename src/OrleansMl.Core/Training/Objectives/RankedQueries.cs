using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Scores the order of a query's passages.</summary>
internal static class RankedQueries
{
    /// <summary>A passage with a graded label counts as relevant from this value on.</summary>
    public const float MinRelevant = 0.5f;

    /// <summary>Keys of 24 bits are statistics below 1, so that checks with a tolerance relative to the largest value still see the loss.</summary>
    public const double KeyScale = 1.0 / (1 << 24);

    private const int Depth = 10;

    public static MetricInfo Ndcg { get; } = new(MetricNames.NdcgAt10, "NDCG");

    public static MetricInfo Mrr { get; } = new(MetricNames.MrrAt10, "MRR");

    /// <summary>Returns a query's metrics, or NaN for one that it does not define. Equal scores rank the less relevant first, so that a constant model earns nothing from the rows' order.</summary>
    public static (double Ndcg, double ReciprocalRank) Score(
        IReadOnlyList<(float Score, float Relevance)> passages
    )
    {
        var best = Discount(
            passages
                .Select(passage => (double)passage.Relevance)
                .Where(relevance => relevance > 0)
                .OrderDescending()
                .Take(Depth)
        );
        if (best == 0)
            return (double.NaN, double.NaN);

        var ranked = passages
            .OrderByDescending(passage => passage.Score)
            .ThenBy(passage => passage.Relevance)
            .Take(Depth)
            .Select(passage => (double)passage.Relevance)
            .ToList();
        var first = ranked.FindIndex(relevance => relevance >= MinRelevant);
        var reciprocalRank = first < 0 ? 0 : 1.0 / (first + 1);
        var hasRelevant = passages.Any(passage => passage.Relevance >= MinRelevant);
        return (Discount(ranked) / best, hasRelevant ? reciprocalRank : double.NaN);
    }

    /// <summary>Computes the discounted cumulative gain of ranked rows.</summary>
    public static double Discount(IEnumerable<double> gains) =>
        gains.Select((gain, rank) => gain / Math.Log2(rank + 2)).Sum();
}
