using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Federated.Core.Selection;
using static OrleansMl.Updates.Measurements.MeasurementLayout;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>The metrics of an evaluation round.</summary>
/// <param name="Own">The scores of the job's model, with its gains over the compared model.</param>
public sealed record MeasuredEvaluation(
    Evaluation Own,
    Evaluation? Compared,
    IReadOnlyList<string> Notes
)
{
    /// <summary>The suffix of the amount by which the job's model is better than the compared one. A lower error is a positive gain.</summary>
    private const string Gain = "_gain";

    /// <summary>The suffix of a metric of the job's model on the same examples without its new inputs.</summary>
    private const string WithoutNew = "_without_new";

    /// <summary>A larger possible error of the ROC AUC is worth a note.</summary>
    private const double MaxBinningError = 0.005;

    /// <summary>With fewer devices, their variance is too uncertain for the intervals to be reliable.</summary>
    private const int MinDevices = 20;

    private const double MinR2 = -1e6;

    /// <summary>Why the model must not replace the compared one, or null.</summary>
    public string? Objection { get; init; }

    /// <summary>Lists the metrics that an evaluation reports.</summary>
    public static IReadOnlyList<string> NamesOf(
        DeviceScoring scoring,
        bool hasGains,
        bool grows = false
    )
    {
        var names = MeasuredModel.NamesOf(scoring);
        names = hasGains ? [.. names, .. names.Select(name => name + Gain)] : names;
        return grows ? [.. names, .. names.Select(name => name + WithoutNew)] : names;
    }

    public static MeasuredEvaluation Compute(MeasuredSums sums, EvaluationBasis? basis = null)
    {
        basis ??= new(EvaluatedDevices.Population);
        var scoring = sums.Plan.Scoring!;
        var model = new MeasuredModel(scoring, 0);
        var own = Evaluate(sums, model);
        IReadOnlyList<string> notes =
        [
            .. sums.FindNotes(MeasurementPlans.Evaluation),
            .. FindNotes(sums, model, own, basis.Devices),
        ];
        if (scoring.Compared is null)
            return new(own, null, notes);

        var compared = Evaluate(sums, model with { Model = 1 });
        var gain = LossGain.Find(own, compared, basis.CountPeople(sums));
        own = AddGains(own, compared, sums, model);
        if (gain is not null)
            own = ForOtherPeople(own, gain, basis);

        if (basis.IsWithoutNew)
            return new(Rename(own), compared, notes) { Objection = gain?.FindHarm() };
        return new(own, compared, notes)
        {
            Objection = basis.IsContinued ? gain?.FindDoubt(basis) : null,
        };
    }

    /// <summary>Returns an evaluation with the metrics of the one without the new inputs.</summary>
    public static Evaluation Merge(Evaluation own, Evaluation withoutNew) =>
        own with
        {
            Metrics = own.Metrics.Concat(withoutNew.Metrics).ToDictionary(),
            ConfidenceIntervals = own
                .ConfidenceIntervals.Concat(withoutNew.ConfidenceIntervals)
                .ToDictionary(),
        };

    /// <summary>Gives an evaluation without the new inputs the names under which it is reported.</summary>
    public static Evaluation Rename(Evaluation own) =>
        own with
        {
            Metrics = own.Metrics.ToDictionary(each => each.Key + WithoutNew, each => each.Value),
            ConfidenceIntervals = own.ConfidenceIntervals.ToDictionary(
                each => each.Key + WithoutNew,
                each => each.Value
            ),
        };

    /// <summary>Replaces the loss's gain and its interval with those that are expected for other people.</summary>
    private static Evaluation ForOtherPeople(Evaluation own, LossGain gain, EvaluationBasis basis)
    {
        var isDiscounted = basis is { IsContinued: true, Devices: EvaluatedDevices.Seen };
        if (!isDiscounted && basis.Distance is null)
            return own;

        var metrics = new Dictionary<string, double>(own.Metrics);
        var intervals = new Dictionary<string, ConfidenceInterval>(own.ConfidenceIntervals);
        var expected = isDiscounted ? gain.Discount() : gain.Measured;
        var margin = (MeasuredSums.Z * basis.Distance / Math.Sqrt(gain.People))
            ?? (intervals[gain.Metric + Gain].High - gain.Measured);
        Set(gain.Metric, 1);
        if (own.Baseline.TryGetValue(MetricNames.RootMeanSquaredError, out var deviation))
            Set(
                MetricNames.R2,
                (own.Metrics[gain.Metric] + gain.Reference) / (deviation * deviation)
            );
        return own with { Metrics = metrics, ConfidenceIntervals = intervals };

        void Set(string name, double unit)
        {
            metrics[name + Gain] = unit * expected;
            intervals[name + Gain] = new()
            {
                Low = unit * (expected - margin),
                High = unit * (expected + margin),
            };
        }
    }

    private static Evaluation Evaluate(MeasuredSums sums, MeasuredModel model)
    {
        Dictionary<string, double> metrics = [];
        Dictionary<string, ConfidenceInterval> intervals = [];
        var uncertainty = new MetricUncertainty(sums, model);
        var proportions = new ProportionIntervals(sums, model, uncertainty.DesignEffect);
        foreach (
            var (name, value, margin) in MeasuredModel
                .NamesOf(model.Scoring)
                .Zip(model.Compute(sums.Values), uncertainty.FindMargins())
        )
        {
            if (!double.IsFinite(value) || sums.Examples <= 0)
                continue;

            var (min, max) = RangeOf(name, model.Scoring);
            metrics[name] = Math.Clamp(value, min, max);
            var interval = MeasuredSums.Interval(
                value,
                double.IsNaN(margin) ? double.PositiveInfinity : margin,
                min,
                max
            );
            intervals[name] = proportions.Widen(name, metrics[name], interval);
        }

        return new Evaluation
        {
            Split = "test",
            Examples = (long)Math.Max(0, Math.Round(sums.Examples)),
            Metrics = metrics,
            Baseline = model.ComputeConstant(sums.Values),
            Labels = model.Scoring.Classes,
            ConfusionMatrix = ConfusionCounts.Of(sums, model, metrics),
            ConfidenceIntervals = intervals,
            IntervalMethod =
                $"account for the devices that hold the examples{(sums.Noise > 0 ? ", and for the privacy noise" : "")}",
        };
    }

    private static (double Min, double Max) RangeOf(string metric, DeviceScoring scoring) =>
        metric == MetricNames.R2
            ? (MinR2, 1)
            : (0, MeasuredModel.IsError(metric) ? scoring.Max - scoring.Min : 1);

    /// <summary>Only the score's gain is paired by example. The others assume independent errors, which overstates their intervals.</summary>
    private static Evaluation AddGains(
        Evaluation own,
        Evaluation compared,
        MeasuredSums sums,
        MeasuredModel model
    )
    {
        var metrics = new Dictionary<string, double>(own.Metrics);
        var intervals = new Dictionary<string, ConfidenceInterval>(own.ConfidenceIntervals);
        foreach (var name in own.Metrics.Keys.Intersect(compared.Metrics.Keys))
        {
            var gain =
                (own.Metrics[name] - compared.Metrics[name])
                * (MeasuredModel.IsError(name) ? -1 : 1);
            var margin =
                name == model.ScoreMetric
                    ? PairedMargin(sums, model)
                    : double.Hypot(MarginOf(own, name), MarginOf(compared, name));
            metrics[name + Gain] = gain;
            intervals[name + Gain] = new() { Low = gain - margin, High = gain + margin };
        }
        return own with { Metrics = metrics, ConfidenceIntervals = intervals };

        static double MarginOf(Evaluation scores, string name) =>
            Math.Max(
                scores.Metrics[name] - scores.ConfidenceIntervals[name].Low,
                scores.ConfidenceIntervals[name].High - scores.Metrics[name]
            );
    }

    private static double PairedMargin(MeasuredSums sums, MeasuredModel model)
    {
        var other = model with { Model = 1 };
        var difference =
            (sums.Values[model.At + Score] - sums.Values[other.At + Score]) / sums.Examples;
        var effect = Math.Max(
            new MetricUncertainty(sums, model).DesignEffect,
            new MetricUncertainty(sums, other).DesignEffect
        );
        // Classifiers that agree on a few examples may still differ on the next one, and the squares of small differences are rounded away.
        var minVariance = model.Classes > 0 ? 1 : sums.Devices * sums.Resolution;
        var sampling =
            effect
            * Math.Max(minVariance, sums.Values[^1] - (sums.Examples * difference * difference));
        var noise = sums.Noise * sums.Noise * (2 + (difference * difference));
        return MeasuredSums.Z * model.ScoreUnit * Math.Sqrt(sampling + noise) / sums.Examples;
    }

    private static IEnumerable<string> FindNotes(
        MeasuredSums sums,
        MeasuredModel model,
        Evaluation scores,
        EvaluatedDevices devices
    )
    {
        if (devices is EvaluatedDevices.Unseen)
            yield return $"The scores come from {sums.Devices:N0} devices that did not train in this job.";
        if (devices is EvaluatedDevices.Seen)
            yield return $"The scores come from devices that also train, so they flatter the model for other people. Holding devices out needs at least {HoldOut.MinDevices} with held-out examples, and a full cohort of others, from the first round on.";
        if (
            MeasuredModel.NamesOf(model.Scoring).Except(scores.Metrics.Keys).ToList()
            is [_, ..] undefined
        )
            yield return $"The held-out examples do not define {string.Join(", ", undefined)}, for example because they have only one class.";
        if (model.Classes > 0 && scores.ConfusionMatrix.Count == 0)
            yield return ConfusionCounts.ExplainAbsence(sums);
        if (sums.Devices < MinDevices)
            yield return $"Only {sums.Devices} devices were evaluated, so the intervals may be too narrow for other devices.";
        if (
            model.Classes == 0
            && sums.Values[model.At + Outcomes] is var outside
            && sums.IsEvident(outside)
        )
            yield return $"{outside:N0} targets or errors exceed the range of evaluation.target_min and target_max, so the errors are understated. Widen the range, or correct faulty targets, which also distort the comparison with a constant.";
        if (model.Classes == 0 && sums.Noise > 0 && !sums.IsEvident(sums.Values[model.At + Loss]))
            yield return "The privacy noise is larger than the errors, so rmse may be far too low and r2 is unreliable. Use rmse_high in conditions, and narrow the target's range or raise cohort.size.";
        if (
            model.Classes == 2
            && sums.Noise == 0
            && model.RocAuc(sums.Values, 1).Tied / 2 is > MaxBinningError and var error
        )
            yield return $"Many examples have nearly equal scores, which count as ties. If they are not ties, roc_auc can be off by up to {error:0.000}.";
    }
}
