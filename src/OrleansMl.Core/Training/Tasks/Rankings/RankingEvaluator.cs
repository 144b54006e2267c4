using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Rankings;

/// <summary>
/// NDCG as LightGBM defines it: a row's gain is 2^relevance − 1, and a query without a relevant row scores 1. Rows with equal scores share
/// their gains, so that a model earns nothing from the order of the file.
/// </summary>
public sealed class RankingEvaluator : TaskEvaluator
{
    /// <summary>LightGBM's default gains end here.</summary>
    internal const int MaxRelevance = 30;

    // The positions of a row's statistics.
    private const int Predicted = 0;
    private const int Relevance = 1;

    /// <summary>The numbers of top rows that are scored; the first is that of the primary metric.</summary>
    internal static IReadOnlyList<int> Cutoffs { get; } = [10, 5, 3, 1];

    public override EvaluationUnit Unit => EvaluationUnit.Query;

    public override IReadOnlyList<MetricInfo> Deciding { get; } = [RankedQueries.Ndcg];

    public override string ExpectedTruth => $"a relevance from 0 to {MaxRelevance}";

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs) =>
        PredictedValues.ReadNumbers(outputs);

    public override bool Accepts(GroundTruth truth) => truth.AsGrade() is >= 0 and <= MaxRelevance;

    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth) =>
        prediction.Number is { } score && double.IsFinite(score) && Accepts(truth)
            ? new([score, truth.AsGrade()!.Value], prediction.Unit)
            : null;

    public override MetricEstimate? Estimate(MetricSums sums, string name) =>
        name is MetricNames.Loss && sums[Primary.Name].Estimate() is { } ndcg
            ? ndcg with
            {
                Value = 1 - ndcg.Value,
            }
            : base.Estimate(sums, name);

    internal static string NameOf(int cutoff) => $"ndcg_at_{cutoff}";

    internal override ScoredRow? ToBaseline(ScoredRow row) => new([0, row[Relevance]], row.Unit);

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        var rows = unit.ToArray();
        double[] best = [.. rows.Select(GainOf).OrderDescending().Take(Cutoffs[0])];
        double[] ranked =
        [
            .. rows.GroupBy(row => row[Predicted], GainOf)
                .OrderByDescending(tied => tied.Key)
                .SelectMany(tied => Enumerable.Repeat(tied.Average(), tied.Count()))
                .Take(Cutoffs[0]),
        ];
        foreach (var cutoff in Cutoffs)
            sums.Add(
                NameOf(cutoff),
                best[0] > 0
                    ? RankedQueries.Discount(ranked.Take(cutoff))
                        / RankedQueries.Discount(best.Take(cutoff))
                    : 1
            );
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [.. Cutoffs.Select(NameOf), MetricNames.Loss];

    private static double GainOf(ScoredRow row) => Math.Pow(2, row[Relevance]) - 1;
}
