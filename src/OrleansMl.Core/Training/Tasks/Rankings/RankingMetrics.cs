using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Rankings;

/// <summary>
/// NDCG as LightGBM defines it: a row's gain is 2^relevance − 1, and a query without a relevant row scores 1. Rows with equal scores share
/// their gains, so that a model earns nothing from the order of the file.
/// </summary>
internal sealed class RankingMetrics : TaskMetrics
{
    /// <summary>The numbers of top rows that are scored; the first is that of the main metric.</summary>
    public static IReadOnlyList<int> Cutoffs { get; } = [10, 5, 3, 1];

    internal override MetricInfo Main => RankedQueries.Ndcg;

    private protected override string IntervalMethod => "treat queries as independent";

    public static string NameOf(int cutoff) => $"ndcg_at_{cutoff}";

    private protected override double[] Losses(float[] scores) =>
        [.. ScoreQueries(scores).Select(query => 1 - query[0])];

    private protected override Dictionary<string, double> Compute(float[] scores)
    {
        var queries = ScoreQueries(scores);
        if (queries.Count == 0)
            return [];

        var metrics = Cutoffs
            .Index()
            .ToDictionary(
                each => NameOf(each.Item),
                each => queries.Average(query => query[each.Index])
            );
        metrics[MetricNames.Loss] = 1 - metrics[Main.Name];
        return metrics;
    }

    /// <summary>Returns each query's NDCG at each cutoff.</summary>
    private List<double[]> ScoreQueries(float[] scores) =>
        [
            .. Enumerable
                .Range(0, Total)
                .GroupBy(row => Groups[row])
                .Select(rows => ScoreQuery([.. rows], scores)),
        ];

    private double[] ScoreQuery(int[] rows, float[] scores)
    {
        double[] best = [.. rows.Select(GainOf).OrderDescending().Take(Cutoffs[0])];
        double[] ranked =
        [
            .. rows.GroupBy(row => scores[row], GainOf)
                .OrderByDescending(tied => tied.Key)
                .SelectMany(tied => Enumerable.Repeat(tied.Average(), tied.Count()))
                .Take(Cutoffs[0]),
        ];
        return
        [
            .. Cutoffs.Select(cutoff =>
                best[0] > 0 ? Discount(ranked, cutoff) / Discount(best, cutoff) : 1
            ),
        ];
    }

    private double GainOf(int row) => Math.Pow(2, Targets[row]) - 1;

    private static double Discount(double[] gains, int cutoff) =>
        gains.Take(cutoff).Select((gain, rank) => gain / Math.Log2(rank + 2)).Sum();
}
