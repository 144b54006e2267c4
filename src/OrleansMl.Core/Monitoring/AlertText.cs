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
    private const int MaxNameLength = 60;

    /// <summary>Describes one or more active alerts in a sentence, missing values first.</summary>
    public static string Summarize(IEnumerable<AlertSnapshot> alerts)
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
