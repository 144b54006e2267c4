using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Summarizes row errors as accuracy, or as the mean absolute error of a regression.</summary>
/// <param name="IsAccuracy">Whether the model predicts classes.</param>
internal sealed record RobustnessScore(bool IsAccuracy)
{
    private const double Z = 1.959963984540054;

    /// <summary>The end of the metrics' names.</summary>
    public string Suffix => IsAccuracy ? "accuracy" : "mae";

    /// <summary>The score's name inside a sentence.</summary>
    public string Name => IsAccuracy ? "accuracy" : "MAE";

    /// <summary>The score's name at the start of a title.</summary>
    public string Title => IsAccuracy ? "Accuracy" : "MAE";

    public double Of(IEnumerable<double> errors) =>
        IsAccuracy ? 1 - errors.Average() : errors.Average();

    public string Format(double score) => IsAccuracy ? $"{score:0.000}" : $"{(ReportCell)score}";

    /// <summary>Adds the metric <c>{prefix}_accuracy</c> or <c>{prefix}_mae</c> with its 95% confidence interval.</summary>
    public void AddMetric(
        SectionWriter section,
        string prefix,
        string condition,
        double[] errors
    ) =>
        section.AddMetric(
            $"{prefix}_{Suffix}",
            $"{Title} {condition} ({errors.Length:N0} rows)",
            Of(errors),
            IsAccuracy,
            IsAccuracy ? WilsonInterval.Of(Of(errors), errors.Length) : Normal(errors)
        );

    /// <summary>Returns the loss as a fraction of the clean accuracy, or the added error in standard deviations of the target.</summary>
    public double Damage(AttackedRows clean, double score)
    {
        var before = Of(clean.Errors);
        var (loss, unit) = IsAccuracy
            ? (before - score, before)
            : (score - before, Deviation(clean.Rows.Targets));
        return unit > 0 ? loss / unit : 0;
    }

    private static ConfidenceInterval Normal(double[] errors)
    {
        var mean = errors.Average();
        var half = Z * Deviation(errors) / Math.Sqrt(errors.Length);
        return new ConfidenceInterval { Low = Math.Max(0, mean - half), High = mean + half };
    }

    private static double Deviation(double[] values)
    {
        var mean = values.Average();
        return Math.Sqrt(values.Average(value => (value - mean) * (value - mean)));
    }
}
