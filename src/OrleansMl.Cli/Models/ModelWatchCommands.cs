using System.CommandLine;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Models;

/// <summary><c>oml model monitoring</c> and <c>oml model alerts</c>.</summary>
internal static class ModelWatchCommands
{
    public static Command Monitoring()
    {
        var command = new Command(
            "monitoring",
            "Compare a monitored model's live statistics with those of its training data."
        );
        var model = Model(command);
        command.Examples("oml model monitoring churn", "oml model monitoring churn --json");
        return command.Shows(
            session => session.Client.Models.GetWatchAsync(session.Get(model), session.Stopping),
            Show
        );
    }

    public static Command Alerts()
    {
        var command = new Command(
            "alerts",
            "List a model's active and recently cleared alerts, newest first."
        );
        var model = Model(command);
        command.Examples("oml model alerts churn");
        return command.Runs(async session =>
        {
            var name = session.Get(model);
            var alerts = await session.Client.Models.GetAlertsAsync(name, session.Stopping);
            session.Result(alerts, () => Table(session, alerts));

            if (await ServingCommand.FindPolicyAsync(session, name) is { Watch: null })
                session.Note(
                    $"warning: model '{name}' is not monitored, so it raises no alerts. To monitor it, add a 'watch' section to its serving policy with 'oml model serving'."
                );
        });
    }

    private static Argument<string> Model(Command command) =>
        command.Argument<string>("MODEL", "The model's name.");

    private static void Show(CliSession session, WatchSnapshot watch)
    {
        foreach (var version in watch.Versions)
        {
            var total = version.Total;
            session.Line(
                $"{watch.Model}@{version.Version}{(version.Aliases.Count == 0 ? "" : $" ({string.Join(", ", version.Aliases)})")}: {Plurals.Count(total.Rows, "row")} in {Plurals.Count(total.Calls, "request")} since {TextFormat.Time(total.From)}, reference data: {version.Reference?.ToString() ?? "none"}"
            );
            session.Table(
                total.Features,
                ("feature", f => f.Output ? $"{f.Name} (output)" : f.Name),
                ("values", f => $"{f.Count}"),
                ("missing", f => $"{f.Missing}"),
                ("mean", Mean),
                ("psi", f => Measure(f, WatchMeasure.Psi)),
                ("js", f => Measure(f, WatchMeasure.JensenShannon)),
                ("l-inf", f => Measure(f, WatchMeasure.LInfinity))
            );
            if (
                total.Features.Any(f =>
                    total.Features.Any(other =>
                        other.Name == $"{f.Name}.sharpness" || other.Name == $"{f.Name}.word_rarity"
                    )
                )
            )
                session.Line(
                    "note: the mean of an image file or text is its size in bytes. Its descriptors (INPUT.NAME) are percentiles of the reference data, with a mean near 50 if nothing has changed."
                );
            if (total.AnomalyRate is { } flagged)
                session.Line($"Flagged as anomalies: {100 * flagged:0.##}% of the rows");
            if (total.Outliers is { } outliers)
                session.Line($"Outlier rows: {outliers}");
            OutOfDistribution(session, version);
            foreach (var rejection in total.Rejections ?? [])
                session.Line(
                    $"Rejected because {Rejections.Describe(rejection)}: {Plurals.Count(rejection.Requests, "request")}, {Plurals.Count(rejection.Rows, "table row")}"
                );
            foreach (var change in version.Changes ?? [])
                session.Line($"Changed, without an alert: {change}");
            foreach (var problem in version.Problems)
                session.Line(problem);
        }
        if (watch.Versions.Count == 0)
            session.Line("No requests have been recorded yet.");
        if (watch.Quality.Count > 0)
            Quality(session, watch);
        if (watch.Alerts.Count > 0)
        {
            foreach (
                var alerts in watch
                    .Alerts.Where(alert => alert.Kind is null)
                    .GroupBy(alert => alert.Version)
            )
                session.Line($"{watch.Model}@{alerts.Key}: {AlertText.Summarize(alerts)}");
            Table(session, watch.Alerts);
        }
    }

    private static void OutOfDistribution(CliSession session, WatchedVersion version)
    {
        if (version.Total is not { OutOfDistribution: { } rows, OutOfDistributionShare: { } share })
            return;

        session.Line($"Out-of-distribution rows: {rows} ({100 * share:0.#}%)");
        if (version.OutOfDistribution is { Count: > 0 } examples)
            session.Table(
                examples,
                ("request", e => e.CallId),
                ("row", e => $"{e.Row}"),
                ("distance / threshold", e => $"{e.Score:0.00}"),
                ("most unusual input", e => e.Feature),
                ("value", e => e.Value ?? "")
            );
    }

    private static void Quality(CliSession session, WatchSnapshot watch)
    {
        session.Table(watch.Quality, ("quality for", q => q.Version is { } version
                    ? $"{watch.Model}@{version}{(q.Aliases.Count == 0 ? "" : $" ({string.Join(", ", q.Aliases)})")}"
                : q.Reference is { Length: > 0 } named ? $"requested as {named}"
                : "requested by model name only"), ("outcomes", q => $"{q.Total.Outcomes}"), ("metrics (95% confidence intervals)", q => string.Join(", ", QualityText.Summarize(q.Total))));
        foreach (var quality in watch.Quality.Where(q => q.Version is not null))
        {
            if (QualityText.DescribeOutcomes(quality) is { } outcomes)
                session.Line(
                    $"{watch.Model}@{quality.Version}: {outcomes}{(quality.TestScore is { } test ? $" Test score: {test.Name} {QualityText.FormatValue(test)}." : "")}"
                );
            foreach (var steps in QualityText.ListSteps(quality.Total))
                session.Line($"{watch.Model}@{quality.Version}, {steps}");
        }
        if (watch.Quality.Any(q => q.Total.Metrics.Any(m => m.Measure is WatchMeasure.Brier)))
            session.Line(
                "note: Brier is summed over classes, so it ranges from 0 to 2. CalibrationError uses the probability of the predicted class. Model reports compute both metrics differently for binary classifiers. There, the Brier score is half as large, and the calibration error ('ece') uses the probability of the positive class."
            );
        foreach (
            var quality in watch.Quality.Where(q =>
                q is { Version: not null, Total.UnmatchedLabels: > 0 }
            )
        )
            session.Line(
                $"warning: {quality.Total.UnmatchedLabels} of {quality.Total.Outcomes} labels match no class of {watch.Model}@{quality.Version} and count as wrong predictions. 'oml model show {watch.Model}@{quality.Version}' lists the classes."
            );
    }

    private static void Table(CliSession session, IReadOnlyList<AlertSnapshot> alerts)
    {
        foreach (var alert in alerts.Where(alert => alert.Kind is not null))
        {
            string[] facts =
            [
                alert.ClearedAt is { } cleared ? $"cleared {TextFormat.Time(cleared)}" : "active",
                $"{alert.Severity}",
                $"since {TextFormat.Time(alert.Since!.Value)}",
                AlertText.DescribeEffect(alert),
            ];
            session.Line(
                $"{alert.Model}@{alert.Version}, {AlertText.DescribeCause(alert)}: {string.Join(", ", facts.Where(fact => fact.Length > 0))}"
            );
            session.Line($"  {alert.Message} {alert.Reason}".TrimEnd());
        }

        var ofRules = alerts.Where(alert => alert.Kind is null).ToList();
        if (ofRules.Count > 0 || alerts.Count == 0)
            RuleTable(session, ofRules);
        foreach (
            var alert in ofRules.Where(alert => alert is { Message: not null, ClearedAt: null })
        )
            session.Line($"note on {alert.Rule}: {alert.Message}");
    }

    private static void RuleTable(CliSession session, IReadOnlyList<AlertSnapshot> alerts) =>
        session.Table(
            alerts,
            ("alert", a => a.Rule),
            ("version", a => $"{a.Version}"),
            ("metric", a => a.Metric ?? $"{a.Measure}"),
            ("feature", a => a.Feature ?? ""),
            ("value", FormatValue),
            ("threshold", a => $"{a.Bound:0.####}"),
            ("raised", a => TextFormat.Time(a.RaisedAt)),
            ("cleared", a => a.ClearedAt is { } cleared ? TextFormat.Time(cleared) : "")
        );

    // An alert that was cleared for another reason keeps its last value beyond the threshold.
    private static string FormatValue(AlertSnapshot alert) =>
        alert is { ClearedAt: not null, Reason: null }
            ? $"{alert.Value:0.####} (when cleared)"
            : $"{alert.Value:0.####}";

    private static string Mean(FeatureReport feature) =>
        feature.Mean is not { } mean ? ""
        : feature.IsDate ? TextFormat.Time(new DateTimeOffset(DatasetDates.ToDate((long)mean)))
        : TextFormat.Number(mean);

    private static string Measure(FeatureReport feature, WatchMeasure measure) =>
        feature.Measures.TryGetValue(measure, out var value) ? $"{value:0.0000}" : "";
}
