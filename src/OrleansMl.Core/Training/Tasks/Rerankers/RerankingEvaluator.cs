using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Objectives;

namespace OrleansMl.Core.Training.Tasks.Rerankers;

/// <summary>Ranks the passages of each query. Where no query has passages of different relevance, ROC AUC over all pairs decides.</summary>
public sealed class RerankingEvaluator : LossEvaluator
{
    // The positions of a row's statistics.
    private const int Order = 2;
    private const int Probability = 3;
    private const int Relevance = 4;

    public override EvaluationUnit Unit => EvaluationUnit.Query;

    public override IReadOnlyList<MetricInfo> Deciding { get; } =
    [RankedQueries.Ndcg, CommonMetrics.RocAuc, CommonMetrics.Loss];

    public override string ExpectedTruth => "true, false or a relevance from 0 to 1";

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs) =>
        PredictedValues.ReadNumbers(outputs);

    public override bool Accepts(GroundTruth truth) => truth.AsGrade() is >= 0 and <= 1;

    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth) =>
        prediction.Number is { } score && double.IsFinite(score) && Accepts(truth)
            ? new([0, 0, score, score, truth.AsGrade()!.Value], prediction.Unit)
            : null;

    /// <summary>Scores a pair by its logit, which still orders passages whose probabilities round to 1.</summary>
    internal static ScoredRow Score(
        double loss,
        double weight,
        float logit,
        double relevance,
        string query
    ) => new([loss, weight, logit, 1 / (1 + MathF.Exp(-logit)), relevance], query);

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        base.AddUnit(sums, unit);
        List<(float Score, float Relevance)> passages = [];
        foreach (var row in unit)
        {
            sums.AddScore(row[Probability], row[Relevance] >= RankedQueries.MinRelevant);
            passages.Add(((float)row[Order], (float)row[Relevance]));
        }

        // Every order of equally relevant passages is perfect, so such a query would only inflate the metrics.
        if (passages.TrueForAll(passage => passage.Relevance == passages[0].Relevance))
            return;

        var query = RankedQueries.Score(passages);
        sums.AddDefined(MetricNames.NdcgAt10, query.Ndcg);
        sums.AddDefined(MetricNames.MrrAt10, query.ReciprocalRank);
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [MetricNames.NdcgAt10, MetricNames.MrrAt10, MetricNames.RocAuc, MetricNames.Loss];
}
