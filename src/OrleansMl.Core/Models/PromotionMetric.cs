using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Documents.Expressions;

namespace OrleansMl.Core.Models;

/// <summary>A metric that a promotion rule names: <c>[champion.][split.]metric</c>, a report's <c>[champion.]section.metric</c>, or a count of warnings: <c>[champion.]warnings[.code]</c>.</summary>
/// <param name="OfChampion">Whether the metric refers to the champion.</param>
/// <param name="Split">The split it was measured on; null: test, else validation, else cross_validation.</param>
/// <param name="Metric">The metric's name, or the warning code; empty for all warnings.</param>
internal sealed record PromotionMetric(bool OfChampion, string? Split, string Metric)
{
    private static readonly string[] Splits = ["train", "validation", "test", "cross_validation"];

    /// <summary>Whether the name counts warnings.</summary>
    public bool CountsWarnings { get; private init; }

    /// <summary>The metric of a report that the name means; null for any other name.</summary>
    public ReportedMetric? Reported { get; private init; }

    /// <summary>Lists the splits in which to look for the metric. An update has no validation rows, so its test rows stand in for them.</summary>
    public IEnumerable<string> SplitsIn(IEnumerable<Evaluation> evaluations) =>
        Split switch
        {
            null => ["test", "validation", "cross_validation"],
            "validation" when evaluations.All(each => each.Split != Split) => ["test"],
            _ => [Split],
        };

    /// <exception cref="ExpressionException">The name does not identify a metric.</exception>
    public static PromotionMetric Of(Expression name)
    {
        string[] parts = name.Text.Split('.');
        var ofChampion = parts[0] == PromotionPolicy.ChampionAlias;
        if (ofChampion)
            parts = parts[1..];
        if (parts is ["warnings", .. var code])
            return OfWarnings(name, ofChampion, code);
        if (
            parts is [var section, { Length: > 0 } metric]
            && ModelReport.SectionNames.Contains(section)
        )
            return new PromotionMetric(ofChampion, null, metric)
            {
                Reported = new ReportedMetric(section, metric, ofChampion),
            };
        if (parts.Length > 1 && !Splits.Contains(parts[0]))
            throw new ExpressionException(
                name.At,
                $"'{name.Text}': expected a split (train, validation, test or cross_validation) before the metric, got '{parts[0]}'. For a metric from a model report, write SECTION.METRIC, where SECTION is one of {string.Join(", ", ModelReport.SectionNames)}."
            );
        return parts.Length is 1 or 2 && parts[^1].Length > 0
            ? new PromotionMetric(ofChampion, parts.Length == 2 ? parts[0] : null, parts[^1])
            : throw new ExpressionException(
                name.At,
                $"'{name.Text}' is not a metric: expected [champion.][split.]metric, for example champion.test.accuracy."
            );
    }

    private static PromotionMetric OfWarnings(Expression name, bool ofChampion, string[] parts)
    {
        // A misspelled code would count zero warnings and let every version pass.
        var code = string.Join('.', parts);
        if (parts.Length > 0 && !TrainingWarningCodes.All.Contains(code))
            throw new ExpressionException(
                name.At,
                $"'{code}' is not a warning code{NearestName.Hint(code, TrainingWarningCodes.All)}"
            );

        return new PromotionMetric(ofChampion, null, code) { CountsWarnings = true };
    }
}
