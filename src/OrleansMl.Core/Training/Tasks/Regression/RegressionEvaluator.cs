using System.Numerics.Tensors;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Regression;

/// <summary>Scores numbers. A row of several numbers counts once, with its mean errors.</summary>
/// <param name="quantile">The quantile that is predicted. Its pinball loss decides, because the squared error would favor the mean.</param>
/// <param name="variancePower">The variance power of the deviance to report.</param>
public sealed class RegressionEvaluator(double? quantile = null, double? variancePower = null)
    : TaskEvaluator,
        IRowLosses
{
    /// <summary>The ratio that is the mean of the true values.</summary>
    internal const string TargetMean = "target";

    /// <summary>The ratio that counts the rows whose true value is implausible. They are in no other.</summary>
    internal const string Implausible = "implausible_labels";

    private const string RowVariance = "row_variance";

    /// <summary>Small integers that stand for the true values. Their sums are exact, so a constant target has no spread from rounding.</summary>
    private const string TargetCode = "target_code";
    private const long CodeModulus = 1_000_003;

    // The positions of a row's statistics.
    private const int Absolute = 0;
    private const int Square = 1;
    private const int Pinball = 2;
    private const int Covered = 3;
    private const int UnitDeviance = 4;
    private const int Target = 5;
    private const int Spread = 6;

    public override IReadOnlyList<MetricInfo> Deciding { get; } =
    [quantile is null ? CommonMetrics.Rmse : CommonMetrics.Pinball];

    /// <summary>The range of the training labels, if a placeholder or an absurd number among live outcomes must not decide the metrics.</summary>
    public LabelRange? Labels { get; init; }

    internal override bool PredictsAmounts => true;

    public override string ExpectedTruth => "a number";

    /// <summary>Computes the pinball loss of an error (prediction minus target).</summary>
    public static double PinballLoss(double error, double level) =>
        error < 0 ? -error * level : error * (1 - level);

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs) =>
        PredictedValues.ReadNumbers(outputs);

    public override bool Accepts(GroundTruth truth) =>
        !truth.Vector.IsEmpty || truth.AsNumber() is not null;

    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth)
    {
        if (prediction.Vector.Length != truth.Vector.Length)
            return null;

        var row = truth.Vector.IsEmpty
            ? Score([prediction.Number ?? double.NaN], [truth.AsNumber() ?? double.NaN])
            : Score(prediction.Vector.Span, truth.Vector.Span);

        // The variance of the squared errors must be finite too.
        return double.IsFinite((row[Square] * row[Square]) + (row[Target] * row[Target]))
            ? row
            : null;
    }

    /// <summary>Scores the values of one row, which need not be finite.</summary>
    public ScoredRow Score(ReadOnlySpan<double> predicted, ReadOnlySpan<double> targets)
    {
        var row = new double[Spread + 1];
        var mean = TensorPrimitives.Sum(targets) / targets.Length;
        for (var i = 0; i < targets.Length; i++)
        {
            var error = predicted[i] - targets[i];
            row[Absolute] += Math.Abs(error);
            row[Square] += error * error;
            row[Pinball] += quantile is { } level ? PinballLoss(error, level) : 0;
            row[Covered] += error >= 0 ? 1 : 0;
            row[UnitDeviance] += variancePower is { } power
                ? Deviance.Of(predicted[i], targets[i], power)
                : 0;
            row[Target] += targets[i];
            row[Spread] += (targets[i] - mean) * (targets[i] - mean);
        }

        TensorPrimitives.Divide<double>(row, targets.Length, row);
        return new(row);
    }

    public override MetricEstimate? Estimate(MetricSums sums, string name)
    {
        if (name is not MetricNames.R2)
            return base.Estimate(sums, name);

        var betweenRows =
            sums[TargetCode].NumeratorDeviations > 0 ? sums[TargetMean].NumeratorDeviations : 0;
        var spread = betweenRows + sums[RowVariance].Numerator;

        // R² needs the true value of every error, which stored sums may lack.
        var squares = sums[SquaredError];
        return spread > 0 && squares.Count == sums[TargetMean].Count
            ? new(1 - (squares.Numerator / spread), null, squares.Count)
            : null;
    }

    /// <summary>Returns the true value of a row that this class has scored.</summary>
    internal static double TargetOf(ScoredRow row) => row[Target];

    public (double Gain, string Loss) Compare(ScoredRow own, ScoredRow other) =>
        quantile is not null ? (other[Pinball] - own[Pinball], "pinball loss")
        : variancePower is not null ? (other[UnitDeviance] - own[UnitDeviance], "deviance")
        : (other[Square] - own[Square], "mean squared error");

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        foreach (var row in unit)
        {
            if (Labels?.IsImplausible(row[Target]) is true)
            {
                sums.Add(Implausible, 1);
                continue;
            }

            sums.Add(MetricNames.MeanAbsoluteError, row[Absolute]);
            sums.Add(SquaredError, row[Square]);
            sums.Add(TargetMean, row[Target]);
            sums.Add(TargetCode, BitConverter.DoubleToInt64Bits(row[Target]) % CodeModulus);
            sums.Add(RowVariance, row[Spread], denominator: 0);
            if (variancePower is { } power)
                sums.Add(Deviance.NameOf(power), row[UnitDeviance]);
            if (quantile is null)
                continue;

            sums.Add(MetricNames.Pinball, row[Pinball]);
            sums.Add(MetricNames.Covered, row[Covered]);
        }
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [
            MetricNames.MeanAbsoluteError,
            MetricNames.RootMeanSquaredError,
            MetricNames.Pinball,
            MetricNames.Covered,
            MetricNames.PoissonDeviance,
            MetricNames.TweedieDeviance,
            MetricNames.R2,
        ];
}
