using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>An output's training targets and its initial score, the best constant prediction.</summary>
internal sealed class TreeTarget
{
    private const double MinProbability = 1e-15;

    private readonly HeadPlan _head;
    private readonly TargetColumn _target;
    private double? _minimum;

    public TreeTarget(HeadPlan head, TargetColumn target, int rows)
    {
        _head = head;
        _target = target;
        Values = new float[rows];
        for (var row = 0; row < rows; row++)
            Values[row] = target switch
            {
                TargetColumn.Category category => category.Classes[row][0],
                TargetColumn.Binary binary => binary.Flags[row][0],
                _ => (((TargetColumn.Number)target).Values[row][0] - head.TargetShift)
                    / head.TargetScale,
            };
        if (head.Task is IRelevanceGrades ranking)
            Values = Array.ConvertAll(Values, ranking.LevelOf);
        if (head.ClassWeights.Count > 0 || target.Weights is not null)
            Weights =
            [
                .. Values.Select(
                    (value, row) =>
                        target.WeightOf(row)
                        * (head.ClassWeights.Count > 0 ? head.ClassWeights[(int)value] : 1)
                ),
            ];
        Begin = head.Type switch
        {
            _ when target.Offsets is { } offsets => ShiftOf(offsets),
            _ when target.Probabilities is { } labels => SoftShares(head, labels, rows),
            FeatureType.Category when head.Classes.Count > 2 => ClassShares(head.Classes.Count),
            FeatureType.Category or FeatureType.Binary => [LogOdds()],
            _ when head.Loss is LossKind.LambdaRank => [0],
            _ when head.VariancePower is not null =>
            [
                Math.Log(Math.Max(MinProbability, Mean() / Mean(row => target.ExposureOf(row)))),
            ],
            _ => [CenterOf(Values)],
        };
    }

    /// <summary>A class, 0 or 1, or a scaled number.</summary>
    public float[] Values { get; }

    /// <summary>The row weights; null if uniform.</summary>
    public float[]? Weights { get; }

    /// <summary>The initial score per class; a single score for binary classification and regression.</summary>
    public double[] Begin { get; }

    /// <summary>Converts LightGBM's metric on these rows to the loss that runs report.</summary>
    public double LossOf(double metric) =>
        _head switch
        {
            { Loss: LossKind.LambdaRank } => 1 - metric,
            { VariancePower: { } power } => 2
                * (metric - (_minimum ??= Mean(row => Deviance.Minimum(Values[row], power)))),
            _ => metric,
        };

    /// <summary>Adds an earlier model's scores to classes × rows, in place, and the logarithm of each exposure, so that the trees learn a rate.</summary>
    public double[] AddOffsets(double[] scores)
    {
        for (var i = 0; i < _target.Offsets?.Length; i++)
            scores[(i % Begin.Length * Values.Length) + (i / Begin.Length)] += _target.Offsets[i];
        if (_target.Exposures is null)
            return scores;

        for (var row = 0; row < scores.Length; row++)
            scores[row] += Math.Log(_target.ExposureOf(row));
        return scores;
    }

    private double[] SoftShares(HeadPlan head, RowStore<float> labels, int rows)
    {
        var shares = new double[labels.Width];
        for (var row = 0; row < rows; row++)
        {
            for (var k = 0; k < shares.Length; k++)
                shares[k] +=
                    labels[row][k]
                    * _target.WeightOf(row)
                    * (head.ClassWeights.Count > 0 ? head.ClassWeights[k] : 1);
        }

        var all = shares.Sum();
        double[] logs =
        [
            .. shares.Select(share => Math.Log(Math.Max(MinProbability, share / all))),
        ];
        return logs is [var negative, var positive] ? [positive - negative] : logs;
    }

    private double[] ClassShares(int classes)
    {
        var shares = new double[classes];
        for (var row = 0; row < Values.Length; row++)
            shares[(int)Values[row]] += Weights?[row] ?? 1;
        var all = shares.Sum();

        // A class without rows counts as half a row. With a share near 0, its one held-out row would dominate a fold's log loss.
        var absent = 0.5 / Values.Length;
        return [.. shares.Select(share => Math.Log(share > 0 ? share / all : absent))];
    }

    private double LogOdds()
    {
        var share = Math.Clamp(Mean(), MinProbability, 1 - MinProbability);
        return Math.Log(share / (1 - share));
    }

    private double Mean() => Mean(row => Values[row]);

    private double Mean(Func<int, double> valueOf)
    {
        var sum = 0.0;
        var all = 0.0;
        for (var row = 0; row < Values.Length; row++)
        {
            var weight = Weights?[row] ?? 1;
            sum += weight * valueOf(row);
            all += weight;
        }
        return sum / all;
    }

    /// <summary>
    /// Returns the constant that corrects an earlier model's scores. Trees alone would not learn it: with an L2 penalty, no split of equal
    /// errors has a gain.
    /// </summary>
    private double[] ShiftOf(double[] offsets)
    {
        if (_head.VariancePower is not null)
            return
            [
                LogRatio(Mean(), Mean(row => Math.Exp(offsets[row]) * _target.ExposureOf(row))),
            ];
        if (_head.Type is FeatureType.Number)
            return [CenterOf([.. Values.Select((value, row) => (float)(value - offsets[row]))])];

        var predicted = FittedTrees.Answer(_head, offsets).Values;
        if (_head.Type is FeatureType.Binary)
            return
            [
                LogRatio(Mean(), Mean(row => predicted[row]))
                    - LogRatio(1 - Mean(), Mean(row => 1 - predicted[row])),
            ];

        var classes = _head.Classes.Count;
        double[] shifts =
        [
            .. Enumerable
                .Range(0, classes)
                .Select(label =>
                    LogRatio(
                        Mean(row => Values[row] == label ? 1 : 0),
                        Mean(row => predicted[(row * classes) + label])
                    )
                ),
        ];
        return shifts is [var first, var second] ? [second - first] : shifts;
    }

    /// <summary>One more row on either side keeps the ratio finite, and near 1 if there is little evidence.</summary>
    private double LogRatio(double observed, double expected)
    {
        var oneRow = 1.0 / (Weights?.Sum() ?? Values.Length);
        return Math.Log((observed + oneRow) / (expected + oneRow));
    }

    private double CenterOf(float[] numbers) =>
        _head.Loss is LossKind.MeanSquared
            ? Mean(row => numbers[row])
            : At(numbers, _head.Share ?? 0.5f);

    /// <summary>Returns a weighted quantile of one number per row.</summary>
    private double At(float[] numbers, float share)
    {
        if (Weights is null)
            return OrderStatistics.Quantile(numbers, share);

        float[] values = [.. numbers];
        float[] weights = [.. Weights];
        Array.Sort(values, weights);
        var remaining = share * weights.Sum(weight => (double)weight);
        var row = 0;
        for (; row < values.Length - 1 && weights[row] < remaining; row++)
            remaining -= weights[row];
        return values[row];
    }
}
