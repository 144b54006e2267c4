using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Monitoring;

/// <summary>Describes alerts in words, for the command line and the console alike.</summary>
public static class AlertText
{
    private const int MaxNamed = 3;
    private const int MaxRules = 3;
    private const int MaxDiagnoses = 2;
    private const int MaxNameLength = 60;

    /// <summary>Describes one or more active alerts in a few sentences, the most severe first.</summary>
    public static string Summarize(IEnumerable<AlertSnapshot> alerts)
    {
        var byDiagnosis = alerts.ToLookup(alert => alert.Kind is not null);
        var diagnoses = byDiagnosis[true].OrderByDescending(RankOf).ToList();
        string[] sentences =
        [
            .. diagnoses.Take(MaxDiagnoses).Select(alert => alert.Message!),
            diagnoses.Count > MaxDiagnoses
                ? $"More alerts are active: {diagnoses.Count - MaxDiagnoses}."
                : "",
            SummarizeRules(byDiagnosis[false]),
        ];
        return string.Join(' ', sentences.Where(sentence => sentence.Length > 0));
    }

    /// <summary>Returns how urgent an alert is. That of a user's rule counts as a warning.</summary>
    public static int RankOf(AlertSnapshot alert) =>
        alert.Severity switch
        {
            AlertSeverities.Critical => 2,
            AlertSeverities.Low => 0,
            _ => 1,
        };

    /// <summary>Describes an alert's effect, such as <c>loss +16% (estimated)</c>; empty if it has none.</summary>
    public static string DescribeEffect(AlertSnapshot alert) =>
        alert switch
        {
            { Kind: AlertKinds.Rejections } => "no prediction (measured)",
            { Effect: { } effect } => string.Create(
                CultureInfo.InvariantCulture,
                $"loss {100 * effect:+#,0;-#,0;+0}% ({(alert.IsEffectMeasured == true ? "measured" : "estimated")})"
            ),
            _ => "",
        };

    /// <summary>Returns a diagnosed cause as a few words; null for the alert of a rule.</summary>
    public static string? DescribeCause(AlertSnapshot alert) => alert.Cause?.Replace('_', ' ');

    private static string SummarizeRules(IEnumerable<AlertSnapshot> alerts)
    {
        var rules = alerts
            .GroupBy(alert => alert.Rule)
            .OrderByDescending(rule => rule.Key == DefaultAlerts.MissingValues)
            .ToList();
        var clauses = rules.Take(MaxRules).Select(rule => Describe([.. rule])).ToList();
        if (rules.Count > MaxRules)
            clauses.Add($"and alerts of {rules.Count - MaxRules} more rule(s)");

        var sentence = string.Join("; ", clauses);
        return sentence.Length == 0 ? "" : $"{char.ToUpperInvariant(sentence[0])}{sentence[1..]}.";
    }

    /// <summary>Returns the name of what an alert measures, as it is written in a sentence.</summary>
    public static string NameOf(AlertSnapshot alert) =>
        alert.Metric is { } metric ? MetricCatalog.WordsOf(metric) : NameOf(alert.Measure);

    /// <summary>Returns a measure's name as it is written in a sentence.</summary>
    public static string NameOf(WatchMeasure measure) =>
        measure switch
        {
            WatchMeasure.Psi => "PSI",
            WatchMeasure.JensenShannon => "Jensen-Shannon distance",
            WatchMeasure.LInfinity => "L∞ distance",
            WatchMeasure.MissingDifference => "increase in missing values",
            WatchMeasure.Brier => "Brier score (summed over classes)",
            WatchMeasure.CalibrationError => "top-label calibration error",
            _ => JsonNamingPolicy.KebabCaseLower.ConvertName(measure.ToString()).Replace('-', ' '),
        };

    private static string Describe(List<AlertSnapshot> alerts)
    {
        var first = alerts[0];
        List<string> features =
        [
            .. alerts
                .OrderByDescending(alert => alert.Value)
                .Select(alert => alert.Feature)
                .OfType<string>()
                .Distinct(),
        ];
        var subject = features.Count == 1 ? "1 input has" : $"{features.Count} inputs have";
        var measure = NameOf(first);
        return (first.Rule, features.Count) switch
        {
            (DefaultAlerts.MissingValues, > 0) =>
                $"{subject} unusually many missing values ({List(features)})",
            (DefaultAlerts.InputDrift, > 0) =>
                $"{subject} drifted from the reference data ({List(features)})",
            (_, > 1) => $"alert {first.Rule}: {measure} is past its threshold for {List(features)}",
            _ => string.Create(
                CultureInfo.InvariantCulture,
                $"alert {first.Rule}: {measure}{(features.Count == 0 ? "" : $" of {List(features)}")} is {first.Value:0.###} (threshold {first.Bound:0.###})"
            ),
        };
    }

    private static string List(List<string> names) =>
        string.Join(
            ", ",
            names
                .Take(MaxNamed)
                .Select(name => name.Length > MaxNameLength ? $"{name[..MaxNameLength]}…" : name)
        ) + (names.Count > MaxNamed ? $" and {names.Count - MaxNamed} more" : "");
}
