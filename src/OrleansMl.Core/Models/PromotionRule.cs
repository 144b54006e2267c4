using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents.Expressions;

namespace OrleansMl.Core.Models;

/// <summary>
/// A condition on a new version's scores, for example <c>accuracy &gt;= 0.9 and accuracy &gt;= champion.accuracy</c>.
/// Comparisons (&gt;=, &lt;=, &gt;, &lt;, ==, !=) of sums and products of numbers and metrics, joined by and, or, not and parentheses. A metric
/// is a name, with an optional split before it (<c>validation.loss</c>; without one: test, else validation), and with
/// <c>champion.</c> before that for the version which has the alias champion now. <c>warnings.CODE</c> is the number of
/// warnings with that code, and <c>warnings</c> the number of all warnings. <c>robustness.pgd_accuracy</c> is a metric of the
/// version's report. <see cref="IndependentScores"/> stand in for those of every held-out split.
/// </summary>
public sealed class PromotionRule
{
    private const string Low = "_low";
    private const string High = "_high";

    private static readonly ExpressionLanguage Language = new(
        "rule",
        "a metric or a number",
        [],
        HasTypes: false
    );

    private readonly Expression _root;

    private PromotionRule(string text)
    {
        Text = text;
        _root = ExpressionParser.Parse(text, Language);
        var names = _root.Names.Select(PromotionMetric.Of).ToList();
        Metrics = [.. names.Where(name => !name.CountsWarnings && name.Reported is null)];
        ReportedMetrics = [.. names.Select(name => name.Reported).OfType<ReportedMetric>()];
        TestsWarnings = names.Exists(name => name.CountsWarnings);
    }

    /// <summary>The rule's source text.</summary>
    public string Text { get; }

    /// <summary>Whether the rule counts warnings.</summary>
    public bool TestsWarnings { get; }

    /// <summary>The metrics of reports that it names.</summary>
    public IReadOnlyList<ReportedMetric> ReportedMetrics { get; }

    /// <summary>Whether the rule needs a report.</summary>
    public bool TestsReports => ReportedMetrics.Count > 0;

    /// <summary>Whether the rule names a training metric of the champion.</summary>
    public bool TestsChampion => Metrics.Any(metric => metric.OfChampion);

    /// <summary>The training metrics that it names.</summary>
    internal IReadOnlyList<PromotionMetric> Metrics { get; }

    /// <exception cref="FormatException">The rule is invalid. The message includes the column.</exception>
    public static PromotionRule Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new PromotionRule(text);
    }

    /// <summary>Parses a rule, or returns false with the error's position and reason.</summary>
    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out PromotionRule? rule,
        [NotNullWhen(false)] out ExpressionError? error
    )
    {
        try
        {
            rule = Parse(text);
            error = null;
            return true;
        }
        catch (ExpressionException problem)
        {
            rule = null;
            error = problem.Error;
            return false;
        }
    }

    /// <summary>
    /// Evaluates a candidate. Without a champion, comparisons with it pass, even under <c>not</c>, so they never block the first model. An
    /// unknown or NaN metric blocks the candidate. So does a warning count when <paramref name="warnings"/> is null, which means that the
    /// candidate was not checked.
    /// </summary>
    public PromotionVerdict Evaluate(
        IReadOnlyList<Evaluation> candidate,
        PromotionChampion? champion,
        IReadOnlyList<TrainingWarning>? warnings = null,
        IReadOnlyList<ReportSummary>? reports = null
    )
    {
        ArgumentNullException.ThrowIfNull(candidate);
        var trial = new Trial(candidate, champion, warnings, reports ?? []);
        var holds = trial.Evaluate(_root, negated: false) && !trial.Unknown;
        return new PromotionVerdict(
            holds,
            $"'{Text}' {(holds ? "holds" : "does not hold")}: {string.Join("; ", trial.Findings.Concat(trial.Sources.Distinct()))}"
        );
    }

    /// <summary>Lists the names by which a rule refers to a metric and to the ends of its confidence interval.</summary>
    public static IEnumerable<string> NamesOf(string metric) =>
        [metric, metric + Low, metric + High];

    private static double? FindValue(Evaluation evaluation, string name)
    {
        if (evaluation.Metrics.TryGetValue(name, out var value))
            return value;

        foreach (var (metric, interval) in evaluation.ConfidenceIntervals)
        {
            if (name == metric + Low || name == metric + High)
                return name == metric + Low ? interval.Low : interval.High;
        }
        return null;
    }

    private sealed class Trial(
        IReadOnlyList<Evaluation> candidate,
        PromotionChampion? champion,
        IReadOnlyList<TrainingWarning>? warnings,
        IReadOnlyList<ReportSummary> reports
    )
    {
        private bool _isPaired;

        public List<string> Sources { get; } = [];

        public List<string> Findings { get; } = [];

        public bool Unknown { get; private set; }

        // No short-circuiting, so that the reason lists every comparison.
        public bool Evaluate(Expression node, bool negated)
        {
            if (node.Kind is ExpressionKind.Not)
                return !Evaluate(node.Parts[0], !negated);
            if (node.Kind is ExpressionKind.Comparison)
                return Compare(node, negated);
            var left = Evaluate(node.Parts[0], negated);
            var right = Evaluate(node.Parts[1], negated);
            return node.Kind is ExpressionKind.And ? left && right : left || right;
        }

        private bool Compare(Expression comparison, bool negated)
        {
            if (
                champion is null
                && comparison.Names.Any(name => PromotionMetric.Of(name).OfChampion)
            )
            {
                Findings.Add(
                    $"{comparison.Source}: no champion yet, so this comparison does not block promotion"
                );
                return !negated;
            }

            _isPaired = comparison.Names.Any(name =>
                PromotionMetric.Of(name)
                    is { OfChampion: true, CountsWarnings: false, Reported: null }
            );
            var (left, leftText) = Compute(comparison.Parts[0]);
            var (right, rightText) = Compute(comparison.Parts[1]);
            if (left is not { } l || right is not { } r)
            {
                Unknown = true;
                return false;
            }
            var holds = comparison.Text switch
            {
                ">=" => l >= r,
                "<=" => l <= r,
                ">" => l > r,
                "<" => l < r,
                "==" => l.Equals(r),
                _ => !l.Equals(r),
            };
            Findings.Add(
                $"{leftText} {comparison.Text} {rightText} is {(holds ? "true" : "false")}"
            );
            return holds;
        }

        /// <summary>Computes a value and its explanation. The value is null if a metric is unknown.</summary>
        private (double? Value, string Text) Compute(Expression node)
        {
            switch (node.Kind)
            {
                case ExpressionKind.Number:
                    return (node.Number, node.Text);
                case ExpressionKind.Name:
                    return Find(node);
                case ExpressionKind.Negation:
                    var (part, partText) = Compute(node.Parts[0]);
                    return (-part, $"-{partText}");
                default:
                    var (left, leftText) = Compute(node.Parts[0]);
                    var (right, rightText) = Compute(node.Parts[1]);
                    var value = node.Text switch
                    {
                        "+" => left + right,
                        "-" => left - right,
                        "*" => left * right,
                        _ => left / right,
                    };
                    return (value, $"{leftText} {node.Text} {rightText}");
            }
        }

        private (double? Value, string Text) Find(Expression name)
        {
            var metric = PromotionMetric.Of(name);
            var evaluations = metric.OfChampion ? champion!.Evaluations : candidate;
            var who = metric.OfChampion
                ? $"the champion, version {champion!.Version},"
                : "the new version";
            if (metric.CountsWarnings)
                return CountWarnings(name, metric, who);
            if (metric.Reported is { } reported)
                return FindReported(reported, who);
            var isIndependent = UsesIndependentScores(metric, evaluations);
            if (isIndependent && !metric.OfChampion)
            {
                var areKnown = IndependentScores.Of(candidate) is not null;
                Sources.Add(IndependentScores.Explain(warnings, areKnown));
                if (!areKnown)
                    return (null, "");
            }
            if (!isIndependent && _isPaired && champion?.Paired is { } paired)
            {
                evaluations = metric.OfChampion ? paired.Champion : paired.Candidate;
                var notes =
                    evaluations.Count == 0
                        ? paired.Notes
                        : paired.Notes.Prepend(
                            "both versions were scored again on the same rows and scale."
                        );
                Sources.Add(string.Join(' ', notes).TrimEnd('.'));
                if (evaluations.Count == 0)
                    return (null, "");
            }

            foreach (
                var split in isIndependent
                    ? [IndependentScores.Split]
                    : metric.SplitsIn(evaluations)
            )
            {
                var evaluation = evaluations.FirstOrDefault(e => e.Split == split);
                if (evaluation is null || FindValue(evaluation, metric.Metric) is not { } value)
                    continue;
                if (double.IsFinite(value))
                    return (
                        value,
                        $"{(metric.OfChampion ? $"champion@{champion!.Version} " : "")}{split}.{metric.Metric} {FormatNumber(value)}"
                    );
                Findings.Add($"{name.Text} of {who} is {FormatNumber(value)}, not a finite number");
                return (null, "");
            }
            if (evaluations.Count == 0)
            {
                var instead =
                    $"{(metric.OfChampion ? "champion." : "")}performance.{metric.Metric}";
                Findings.Add(
                    $"{who} has no metric {name.Text}. This name refers to a training metric, but the version has no training metrics, for example because it was imported. Create a report on hold-out rows with 'oml model report MODEL@VERSION --data DATASET', then write {instead} in the rule"
                );
                return (null, "");
            }

            var known = evaluations
                .SelectMany(e => e.Metrics.Keys.Select(metric => $"{e.Split}.{metric}"))
                .Take(20)
                .ToList();
            Findings.Add(
                $"{who} has no metric {name.Text}; it has {(known.Count == 0 ? "none" : string.Join(", ", known))}"
            );
            return (null, "");
        }

        // No honest score reaches the champion's flattered ones, and those of different periods say less than a comparison on the same rows.
        private bool UsesIndependentScores(
            PromotionMetric metric,
            IReadOnlyList<Evaluation> evaluations
        ) =>
            metric.Split is not "train"
            && evaluations.Any(each => each.Split == IndependentScores.Split)
            && (
                !_isPaired
                || IndependentScores.AreOnSameRows(candidate, champion!.Evaluations)
                || (
                    champion.Paired is null
                    && !IndependentScores.AreMissing(champion.Evaluations, champion.Warnings)
                )
            );

        private (double? Value, string Text) FindReported(ReportedMetric metric, string who)
        {
            var stored = metric.OfChampion ? champion!.Reports : reports;
            if (metric.FindIn(stored) is not { } report)
            {
                Findings.Add(metric.ExplainAbsence(stored, who));
                return (null, "");
            }

            Sources.Add(metric.DescribeSource(report));
            var value = report.Metrics[metric.Section][metric.Name];
            return (
                value,
                $"{(metric.OfChampion ? $"champion@{champion!.Version} " : "")}{metric} {FormatNumber(value)}"
            );
        }

        private (double? Value, string Text) CountWarnings(
            Expression name,
            PromotionMetric metric,
            string who
        )
        {
            if ((metric.OfChampion ? champion!.Warnings : warnings) is not { } all)
            {
                Findings.Add(
                    $"{name.Text} is unknown because {who} was not checked for leakage (imported, federated, or trained by an earlier release)"
                );
                return (null, "");
            }

            var counted = all.Where(warning =>
                    metric.Metric.Length == 0 || warning.Code == metric.Metric
                )
                .ToList();
            var columns = string.Join(
                ", ",
                counted.Select(warning => warning.Column).OfType<string>().Distinct().Take(3)
            );
            return (
                counted.Count,
                $"{name.Text} {counted.Count}{(columns.Length > 0 ? $" ({columns})" : "")}"
            );
        }

        private static string FormatNumber(double value) =>
            value.ToString("G6", CultureInfo.InvariantCulture);
    }
}
