using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Monitoring;

/// <summary>Records the distribution of a model's scores, which drift monitoring compares live scores with.</summary>
public static class ScoreReference
{
    public static Evaluation AddTo(Evaluation evaluation, string output, IEnumerable<float> scores)
    {
        var predictions = new NumberPredictions(quantile: null);
        foreach (var score in scores)
            predictions.Add(score, target: 0);

        var summary = new OutputSummary
        {
            PredictedMean = predictions.Mean,
            PredictedQuantiles = predictions.Quantiles(),
        };
        return evaluation with
        {
            Outputs = new Dictionary<string, OutputSummary>(evaluation.Outputs)
            {
                [output] = summary,
            },
        };
    }
}
