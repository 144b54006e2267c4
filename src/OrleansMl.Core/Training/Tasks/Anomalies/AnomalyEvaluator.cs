using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Anomalies;

/// <summary>Measures how well scores rank the rows that are labeled as anomalies, and how many of the flags are right.</summary>
public sealed class AnomalyEvaluator : TaskEvaluator
{
    // The positions of a row's statistics.
    private const int Predicted = 0;
    private const int IsFlagged = 1;
    private const int IsAnomaly = 2;

    public override IReadOnlyList<MetricInfo> Deciding { get; } = [CommonMetrics.RocAuc];

    public override string ExpectedTruth => "true or 1 for an anomaly, and otherwise false or 0";

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs)
    {
        var scores = PredictedValues.ReadNumbers(outputs);
        if (outputs.FirstOrDefault(output => output.Datatype == "BOOL") is not { } flags)
            return scores;

        return
        [
            .. flags
                .Data.ToArray()
                .Select(
                    (flag, row) =>
                        new PredictedValue
                        {
                            Flag = flag != 0,
                            Number = scores.ElementAtOrDefault(row)?.Number,
                        }
                ),
        ];
    }

    public override bool Accepts(GroundTruth truth) => truth.AsGrade() is 0 or 1;

    // A request can select either output alone.
    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth)
    {
        var score = prediction.Number ?? double.NaN;
        var isFlagged = prediction.Flag is { } flag ? Convert.ToDouble(flag) : double.NaN;
        return Accepts(truth) && (double.IsFinite(score) || prediction.Flag is not null)
            ? new([score, isFlagged, truth.AsGrade()!.Value])
            : null;
    }

    internal override ScoredRow? ToBaseline(ScoredRow row) => new([0, double.NaN, row[IsAnomaly]]);

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        foreach (var row in unit)
        {
            if (double.IsFinite(row[Predicted]))
                sums.AddScore(row[Predicted], row[IsAnomaly] != 0);
            if (double.IsNaN(row[IsFlagged]))
                continue;

            var isFound = row[IsFlagged] * row[IsAnomaly];
            sums.Add(MetricNames.Precision, isFound, row[IsFlagged]);
            sums.Add(MetricNames.Recall, isFound, row[IsAnomaly]);
            sums.Add(AnomalyTask.Rate.Name, row[IsFlagged]);
        }
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [
            MetricNames.RocAuc,
            MetricNames.PrAuc,
            MetricNames.Precision,
            MetricNames.Recall,
            AnomalyTask.Rate.Name,
        ];
}
