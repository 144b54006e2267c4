using OrleansMl.Contracts.Training;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Online;

/// <summary>
/// Predicts the most frequent class or the mean of the earlier events. Like the model, it is scored on each event before it learns from it.
/// </summary>
internal sealed class OnlineBaseline(IReadOnlyList<HeadPlan> heads)
{
    private const double Confidence = 0.95;

    /// <summary>The state of each output.</summary>
    public IReadOnlyList<BaselineSums> Sums { get; set; } =
    [
        .. heads.Select(head => new BaselineSums
        {
            Classes = new long[head.Labels().Count],
            Prediction = head.Type is FeatureType.Number ? head.TargetShift : 0,
        }),
    ];

    /// <summary>Scores the rows of one step, and then learns from them.</summary>
    /// <param name="table">The events.</param>
    /// <param name="rows">The step's rows of the table.</param>
    /// <param name="modelScores">The model's correct predictions or absolute errors on these rows, summed for each output.</param>
    public void Add(SplitTable table, ReadOnlySpan<int> rows, IReadOnlyList<double> modelScores)
    {
        for (var i = 0; i < heads.Count; i++)
        {
            var sums = Sums[i];
            var prediction = sums.Prediction;
            var score = 0.0;
            var isNumber = heads[i].Type is FeatureType.Number;
            foreach (var row in rows)
            {
                var target = table.Targets[i].Read(row);
                sums.Rows++;
                if (isNumber)
                {
                    score += Math.Abs(target - prediction);
                    sums.Prediction += (target - sums.Prediction) / sums.Rows;
                    continue;
                }

                var label = (int)MathF.Round(target);
                score += label == (int)prediction ? 1 : 0;
                sums.Classes[label]++;
                if (sums.Classes[label] > sums.Classes[(int)sums.Prediction])
                    sums.Prediction = label;
            }

            var gain = isNumber ? score - modelScores[i] : modelScores[i] - score;
            sums.Score += score;
            sums.Gain += gain;
            sums.SquaredGain += gain * gain;
        }
    }

    /// <summary>Returns the model's evaluation with the baseline's scores.</summary>
    public Evaluation AddTo(Evaluation evaluation) =>
        evaluation with
        {
            Baseline = Comparable(evaluation)
                .ToDictionary(i => MetricOf(i), i => Sums[i].Score / Sums[i].Rows),
            BeatsBaseline = Comparable(evaluation)
                .ToDictionary(i => heads[i].Name, i => IsBeaten(Sums[i])),
        };

    /// <summary>Returns a note for each output that is not significantly better than its baseline.</summary>
    public IEnumerable<string> NotesOn(Evaluation evaluation) =>
        Comparable(evaluation).Where(i => !IsBeaten(Sums[i])).Select(i => Describe(i, evaluation));

    // With one event per step, this is McNemar's test for classes.
    private static bool IsBeaten(BaselineSums sums) =>
        LossComparison.OfSums(sums.Gain, sums.SquaredGain).IsBetter(Confidence);

    // The mean is no baseline for a quantile. After a checkpoint without sums, the baseline has missed events.
    private IEnumerable<int> Comparable(Evaluation evaluation) =>
        Enumerable
            .Range(0, heads.Count)
            .Where(i =>
                heads[i].Share is null && Sums[i].Rows > 0 && Sums[i].Rows == evaluation.Examples
            );

    private string MetricOf(int head) =>
        MetricNames.Prefix(heads[head].Name, heads.Count)
        + (
            heads[head].Type is FeatureType.Number
                ? MetricNames.MeanAbsoluteError
                : MetricNames.Accuracy
        );

    private string Describe(int head, Evaluation evaluation)
    {
        var plan = heads[head];
        var sums = Sums[head];
        var metric = MetricOf(head);
        var constant = plan.Type is FeatureType.Number ? "the mean" : "the most frequent class";
        var comparison =
            $"a baseline that always predicts {constant}, on the {sums.Rows:N0} events ({metric} {evaluation.Metrics[metric]:0.####}, baseline {sums.Score / sums.Rows:0.####})";
        var verdict =
            sums.Gain > 0
                ? $"The model predicts '{plan.Name}' better than {comparison}. However, the difference is not statistically significant."
                : $"The model predicts '{plan.Name}' no better than {comparison}. Either the model needs more events, or the inputs have no predictive signal.";
        return ClassImbalance.MisleadsAccuracy(sums.Classes) || plan.ClassWeights.Count > 0
            ? $"{verdict} With imbalanced or weighted classes, accuracy says little; run 'oml model evaluate' on labeled rows to see roc_auc."
            : verdict;
    }
}
