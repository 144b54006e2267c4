using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Averages ranking metrics over queries. Not thread-safe.</summary>
internal sealed class RankedQueries
{
    /// <summary>A passage with a graded label counts as relevant from this value on.</summary>
    public const float MinRelevant = 0.5f;

    /// <summary>Keys of 24 bits are statistics below 1, so that checks with a tolerance relative to the largest value still see the loss.</summary>
    public const double KeyScale = 1.0 / (1 << 24);

    private const int Depth = 10;

    private readonly List<double> _gains = [];
    private readonly List<double> _reciprocalRanks = [];

    public static MetricInfo Ndcg { get; } = new(MetricNames.NdcgAt10, "NDCG");

    public static MetricInfo Mrr { get; } = new(MetricNames.MrrAt10, "MRR");

    /// <summary>Adds a query's passages. Equal scores rank the less relevant first, so that a constant model earns nothing from the rows' order.</summary>
    public void Add(IReadOnlyList<(float Score, float Relevance)> passages)
    {
        var best = GainOf(
            passages
                .Select(passage => passage.Relevance)
                .Where(relevance => relevance > 0)
                .OrderDescending()
                .Take(Depth)
        );
        if (best == 0)
            return;

        var ranked = passages
            .OrderByDescending(passage => passage.Score)
            .ThenBy(passage => passage.Relevance)
            .Take(Depth)
            .Select(passage => passage.Relevance)
            .ToList();
        _gains.Add(GainOf(ranked) / best);

        var first = ranked.FindIndex(relevance => relevance >= MinRelevant);
        if (passages.Any(passage => passage.Relevance >= MinRelevant))
            _reciprocalRanks.Add(first < 0 ? 0 : 1.0 / (first + 1));
    }

    /// <summary>Adds the metrics that some query defines.</summary>
    public void AddTo(Dictionary<string, double> metrics)
    {
        if (_gains.Count > 0)
            metrics[MetricNames.NdcgAt10] = _gains.Average();
        if (_reciprocalRanks.Count > 0)
            metrics[MetricNames.MrrAt10] = _reciprocalRanks.Average();
    }

    private static double GainOf(IEnumerable<float> relevances) =>
        relevances.Select((relevance, rank) => relevance / Math.Log2(rank + 2)).Sum();
}
