using System.Globalization;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Cli.Models;

internal static class TrafficText
{
    private const int ShownDecisions = 10;
    private const string HigherIsBetter =
        "Higher outcomes count as better. If lower is better, as with a cost, report the value with a minus sign.";

    public static void Show(CliSession session, TrafficSnapshot traffic)
    {
        if (traffic.Policy is null)
        {
            session.Line(
                $"{traffic.Model}: no traffic policy; requests go to the champion alias, or to the latest version if that alias is not set."
            );
            return;
        }
        session.Line(
            $"{traffic.Model}: experiment {traffic.Experiment} since {TextFormat.Time(traffic.Since)}"
        );
        session.Table(
            traffic.Arms,
            ("version", a => $"{a.Version}"),
            ("requests", a => TextFormat.Count(a.Requests)),
            ("errors", a => TextFormat.Count(a.Errors)),
            ("mean latency", a => Milliseconds(a.MeanSeconds)),
            ("p95", a => Milliseconds(a.P95Seconds)),
            ("outcomes", a =>
                TextFormat.Count(a.Outcomes > 0 ? a.Outcomes : a.GroundTruthOutcomes ?? 0)
            ),
            ("mean outcome", a => Number(a.MeanOutcome)),
            ("P(best)", a => Number(a.BestProbability))
        );
        if (traffic.Arms.Any(arm => arm.Outcomes > 0))
            session.Line(HigherIsBetter);
        foreach (var arm in traffic.Arms.Where(arm => arm.GroundTruthOutcomes > 0))
            session.Line(QualityText.Describe(arm));
        foreach (var shadow in traffic.Shadows)
            Show(session, shadow);
        if (traffic.Canary is { } canary)
            session.Line(
                $"canary {canary.Candidate} against stable version {canary.Stable}: {Phase(canary.Phase)}, step {CanaryWait.FormatStep(canary, traffic.Policy.Canary?.Steps.Count)}, traffic fraction {TextFormat.Number(canary.Share)} since {TextFormat.Time(canary.Since)}{(canary.Reason.Length > 0 ? $": {canary.Reason}" : "")}"
            );
        if (traffic is { Canary.Phase: CanaryPhase.Running, Policy.Canary: not null })
            session.Line(
                CanaryWait.Describe(traffic, session.Environment.TimeProvider.GetUtcNow())
            );
        foreach (
            var decision in traffic.Decisions.OrderByDescending(d => d.At).Take(ShownDecisions)
        )
            session.Line(
                $"{TextFormat.Time(decision.At)} {decision.Kind}: {decision.Reason}{(decision.By.Length > 0 ? $" ({decision.By})" : "")}"
            );
    }

    public static void Show(CliSession session, VersionComparison comparison)
    {
        session.Line(
            $"{comparison.Model}: {comparison.Candidate} compared with {comparison.Baseline} at confidence {TextFormat.Number(comparison.Confidence)}"
        );
        if (comparison.EndedAt is { } ended)
            session.Line(
                $"experiment {comparison.Experiment} ended at {ended.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC"
            );
        session.Table(
            [.. comparison.Metrics.Select(ToDisplayUnit)],
            ("metric", m => m.Metric),
            ("baseline", m => Estimate(m.Baseline)),
            ("candidate", m => Estimate(m.Candidate)),
            ("difference", m => Estimate(m.Difference)),
            ("interval", m => $"{Estimate(m.Low)} to {Estimate(m.High)}"),
            ("p-value", m => Digits(m.PValue)),
            ("always-valid p", m => Digits(m.AlwaysValidPValue)),
            ("significant", m => m.Significant ? "yes" : "no"),
            ("baseline n", m => TextFormat.Count(m.BaselineCount)),
            ("candidate n", m => TextFormat.Count(m.CandidateCount))
        );
        if (comparison.Metrics.Any(m => m.Metric == "error_rate"))
            session.Line("error_rate counts failed requests, not wrong predictions.");
        session.Line(
            "Significance is based on the always-valid p-value, which stays reliable no matter how often you check it."
        );
        session.Line(
            "The confidence interval and the ordinary p-value are valid only if you chose the sample size in advance."
        );
        var quality = comparison.Metrics.FirstOrDefault(m => m.LowerIsBetter is not null);
        if (quality is not null)
            session.Line(
                $"{quality.Metric} comes from ground truth; {(quality.LowerIsBetter == true ? "lower" : "higher")} is better."
            );
        if (comparison.Metrics.Any(m => m.Metric == "outcome"))
            session.Line(HigherIsBetter);
        else if (quality is null)
            session.Note(
                "warning: prediction quality was not compared, because each version needs at least 2 outcomes with a 'value' or with ground truth. Report them with 'oml model feedback'."
            );
    }

    private static MetricComparison ToDisplayUnit(MetricComparison metric) =>
        metric.Metric == "latency_seconds"
            ? metric with
            {
                Metric = "latency_ms",
                Baseline = metric.Baseline * 1000,
                Candidate = metric.Candidate * 1000,
                Difference = metric.Difference * 1000,
                Low = metric.Low * 1000,
                High = metric.High * 1000,
            }
            : metric;

    private static string Estimate(double value) =>
        Math.Abs(value) < 0.001 ? Digits(value) : TextFormat.Number(value);

    private static void Show(CliSession session, ShadowStatistics shadow)
    {
        session.Line(
            $"shadow {shadow.Shadow} of {shadow.Version}: {shadow.Compared} requests compared, {shadow.Failed} failed, {shadow.Dropped} dropped"
        );
        if (shadow.Mismatched > 0)
            session.Line(
                $"  {shadow.Mismatched} mismatched: their outputs differ in name, type or shape"
            );
        if (shadow.Rows > 0)
            session.Line($"  {shadow.AgreeingRows} of {shadow.Rows} rows agree");
        if (shadow.Numbers > 0)
            session.Line(
                $"  absolute difference of numeric outputs: mean {Digits(shadow.Distance / shadow.Numbers)}, largest {Digits(shadow.LargestDistance)}"
            );
        if (shadow.Compared > 0)
            session.Line(
                $"  mean latency: {Milliseconds(shadow.Seconds / shadow.Compared)} on version {shadow.Version}, {Milliseconds(shadow.ShadowSeconds / shadow.Compared)} on the shadow"
            );
    }

    // Significant digits, so that a small value is not shown as 0.
    private static string Digits(double value) =>
        value.ToString(Math.Abs(value) < 1000 ? "G4" : "G7", CultureInfo.InvariantCulture);

    private static string Phase(CanaryPhase phase) =>
        phase switch
        {
            CanaryPhase.Running => "running",
            CanaryPhase.Promoting => "promoting",
            CanaryPhase.Watching => "promoted and still monitored",
            CanaryPhase.Promoted => "promoted",
            CanaryPhase.RollingBack => "rolling back",
            CanaryPhase.RolledBack => "rolled back",
            _ => $"{phase}",
        };

    private static string Milliseconds(double? seconds) =>
        seconds is { } value ? $"{TextFormat.Number(value * 1000)} ms" : "";

    private static string Number(double? value) =>
        value is { } number ? TextFormat.Number(number) : "";
}
