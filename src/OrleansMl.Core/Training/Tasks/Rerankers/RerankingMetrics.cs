using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Rerankers;

/// <summary>Ranks the passages of each query from the statistics of <see cref="Reranking"/>.</summary>
internal sealed class RerankingMetrics : IRankingMetrics
{
    private readonly List<((float, float) Query, float Logit, float Relevance)> _rows = [];
    private readonly BinaryMetrics _pairs = new();

    public void Add(ReadOnlySpan<float> row)
    {
        var (logit, relevance) = (row[2], row[3]);
        _rows.Add(((row[4], row[5]), logit, relevance));
        _pairs.Add(1 / (1 + MathF.Exp(-logit)), logit > 0, relevance >= RankedQueries.MinRelevant);
    }

    public void AddTo(Dictionary<string, double> metrics)
    {
        // Every order of equally relevant passages is perfect, so such a query would only inflate the metrics.
        var queries = new RankedQueries();
        foreach (
            var passages in _rows
                .GroupBy(row => row.Query)
                .Where(rows => rows.DistinctBy(row => row.Relevance).Skip(1).Any())
        )
            queries.Add([.. passages.Select(row => (row.Logit, row.Relevance))]);

        queries.AddTo(metrics);
        if (_pairs.Compute().TryGetValue(MetricNames.RocAuc, out var area))
            metrics[MetricNames.RocAuc] = area;
    }
}
