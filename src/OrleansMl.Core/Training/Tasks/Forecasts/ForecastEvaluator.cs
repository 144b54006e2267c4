using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Scores forecasts and their intervals. The caller adds each prediction's window, step and scale.</summary>
/// <param name="output">The name of the forecast's output.</param>
public sealed class ForecastEvaluator(string output) : TaskEvaluator
{
    // The positions of a row's statistics.
    private const int Error = 0;
    private const int ScaledError = 1;
    private const int IsCovered = 2;
    private const int Step = 3;

    public override EvaluationUnit Unit => EvaluationUnit.Series;

    // A constant series has no scale.
    public override IReadOnlyList<MetricInfo> Deciding =>
        IsIntermittent ? [CommonMetrics.Rmse] : [ForecastTask.Mase, CommonMetrics.Mae];

    /// <summary>Whether most series are intermittent. Absolute errors would then favor a forecast of 0.</summary>
    public bool IsIntermittent { get; init; }

    public override string ExpectedTruth => "a number";

    public override int Steps => Horizon;

    internal override bool PredictsAmounts => true;

    internal int Horizon { private get; init; }

    /// <summary>Whether the sums also hold each step's metrics. A caller that keeps the rows saves most of the time without them.</summary>
    public bool SumsSteps { get; init; } = true;

    /// <summary>Returns the name under which <see cref="TaskEvaluator.Estimate"/> gives the MASE, the MAE or the coverage of one step.</summary>
    public static string AtStep(string metric, int step) => $"{metric}_at_{step}";

    public override IReadOnlyList<PredictedValue> Decode(IReadOnlyList<InferenceTensor> outputs)
    {
        var names = ForecastPlan.OutputsAfter(output);
        var lower = Read(names.Lower);
        var upper = Read(names.Upper);
        return
        [
            .. Read(output)
                .Select(
                    (value, row) =>
                        value with
                        {
                            Lower = lower.ElementAtOrDefault(row)?.Number,
                            Upper = upper.ElementAtOrDefault(row)?.Number,
                        }
                ),
        ];

        IReadOnlyList<PredictedValue> Read(string name) =>
            PredictedValues.ReadNumbers(outputs.Where(tensor => tensor.Name == name));
    }

    public override bool Accepts(GroundTruth truth) => truth.AsNumber() is not null;

    public override ScoredRow? Score(PredictedValue prediction, GroundTruth truth)
    {
        // The variance of the squared errors must be finite too.
        var actual = truth.AsNumber();
        if (prediction.Number - actual is not { } error || !double.IsFinite(Math.Pow(error, 4)))
            return null;

        var scaled = prediction.Scale is > 0 and var scale ? Math.Abs(error) / scale : double.NaN;
        var isCovered = prediction is { Lower: { } lower, Upper: { } upper }
            ? Convert.ToDouble(actual >= lower && actual <= upper)
            : double.NaN;
        return new([error, scaled, isCovered, prediction.Step ?? double.NaN], prediction.Unit);
    }

    /// <summary>Returns the metrics of some rows and those of the baseline on the same rows, overall and per step.</summary>
    public Evaluation ToEvaluation(
        string split,
        IEnumerable<ScoredRow> rows,
        IEnumerable<ScoredRow> baseline
    )
    {
        var overall = new ForecastEvaluator(output) { SumsSteps = false };
        var own = new UnitScores(overall, rows);
        var naive = new UnitScores(overall, baseline);
        var naiveSteps = naive.Rows.ToLookup(row => row[Step]);
        var evaluation = own.ToEvaluation(split, output, naive);
        return evaluation with
        {
            IntervalMethod = evaluation.IntervalMethod is null
                ? null
                : $"treat {ForecastUnits.Divide(own.Rows).Name} as independent",
            // Stored forecasts have no intervals.
            Steps = own.Rows.Any(row => double.IsNaN(row[IsCovered]))
                ? null
                :
                [
                    .. own
                        .Rows.GroupBy(row => row[Step])
                        .OrderBy(step => step.Key)
                        .Select(ScoreStep),
                ],
        };

        StepScore ScoreStep(IGrouping<double, ScoredRow> step)
        {
            var sums = Sum(step);
            return new()
            {
                Step = (int)step.Key,
                Mase = Estimate(sums, ForecastTask.Mase.Name)?.Value,
                BaselineMase = Estimate(Sum(naiveSteps[step.Key]), ForecastTask.Mase.Name)?.Value,
                Coverage = Estimate(sums, ForecastTask.Coverage.Name)!.Value.Value,
            };
        }

        MetricSums Sum(IEnumerable<ScoredRow> step)
        {
            var sums = new MetricSums();
            overall.Add(sums, [.. step]);
            return sums;
        }
    }

    internal override IEnumerable<int[]> Divide(IReadOnlyList<ScoredRow> rows) =>
        ForecastUnits.Divide(rows).Units;

    private protected override void AddUnit(MetricSums sums, ReadOnlySpan<ScoredRow> unit)
    {
        var series = new MetricSums();
        foreach (var row in unit)
        {
            series.Add(CommonMetrics.Bias.Name, row[Error]);
            series.Add(SquaredError, row[Error] * row[Error]);
            AddWithStep(ForecastTask.Mase.Name, row[ScaledError], row[Step]);
            AddWithStep(ForecastTask.Coverage.Name, row[IsCovered], row[Step]);
            AddWithStep(MetricNames.MeanAbsoluteError, Math.Abs(row[Error]), row[Step]);
        }

        foreach (var (name, ratio) in series.Ratios)
            sums.Add(name, ratio.Numerator, ratio.Denominator);

        void AddWithStep(string metric, double value, double step)
        {
            series.AddDefined(metric, value);
            if (SumsSteps && !double.IsNaN(step))
                series.AddDefined(AtStep(metric, (int)step), value);
        }
    }

    private protected override IEnumerable<string> NameMetrics(MetricSums sums) =>
        [
            ForecastTask.Mase.Name,
            ForecastTask.Coverage.Name,
            MetricNames.MeanAbsoluteError,
            MetricNames.RootMeanSquaredError,
            CommonMetrics.Bias.Name,
        ];
}
