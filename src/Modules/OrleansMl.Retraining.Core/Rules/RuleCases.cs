using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Retraining.Core.Rules;

/// <summary>
/// Fits the rule's predictions to the reported outcomes. The estimate of delays takes a gap between served predictions and outcomes for a
/// selection, and weights it away. A rule's own level may be anything, such as always false.
/// </summary>
internal static class RuleCases
{
    private const int MinClassRows = 5;

    /// <param name="defaultOutcome">The outcome of the predictions before a time that have none; null if there is no default.</param>
    public static IReadOnlyList<StoredCase> Fit(
        IReadOnlyList<StoredCase> cases,
        RetrainedTask task,
        RuleState rule,
        (GroundTruth Label, DateTimeOffset Before)? defaultOutcome
    )
    {
        if (!cases.Any(IsRule))
            return cases;

        List<(PredictedValue Served, GroundTruth Label)> known =
        [
            .. from each in cases
            where IsRule(each) && !(each.Case.PredictedAt >= defaultOutcome?.Before)
            let label = each.Case.Label ?? defaultOutcome?.Label
            where label is not null
            select (each.Case.Served!, label.Value),
        ];
        var fit = task.IsClassifier ? FitClasses(known, task.Classes) : FitNumbers(known);
        return
        [
            .. cases.Select(each =>
                IsRule(each)
                    ? each with
                    {
                        Case = each.Case with { Served = fit(each.Case.Served!) },
                    }
                    : each
            ),
        ];

        bool IsRule(StoredCase each) =>
            each.Case.Served is not null && rule.Versions.Contains(each.Version);
    }

    // While only one class has been reported, the others may still be on their way, so they keep their prior rates.
    private static Func<PredictedValue, PredictedValue> FitClasses(
        List<(PredictedValue Served, GroundTruth Label)> known,
        IReadOnlyList<string> classes
    )
    {
        var rule = new KnownRule();
        if (
            known
                .CountBy(each => each.Label.AsText() ?? "")
                .Count(each => each.Value >= MinClassRows) > 1
        )
            rule = rule.Score(
                [.. known.Select(each => (each.Served.Label, each.Label, 1.0))],
                classes
            ).Next;

        Dictionary<string, PredictedValue> fitted = [];
        return served =>
            served.Label is { } label
                ? fitted.GetValueOrDefault(label) ?? (fitted[label] = rule.Predict(label, classes)!)
                : served;
    }

    private static Func<PredictedValue, PredictedValue> FitNumbers(
        List<(PredictedValue Served, GroundTruth Label)> known
    )
    {
        var points = known
            .Select(each =>
                (X: each.Served.Number ?? double.NaN, Y: each.Label.AsNumber() ?? double.NaN)
            )
            .Where(point => double.IsFinite(point.X * point.Y))
            .ToList();
        if (points.Count == 0)
            return served => served;

        var meanX = points.Average(point => point.X);
        var meanY = points.Average(point => point.Y);
        var slope =
            points.Sum(point => (point.X - meanX) * (point.Y - meanY))
            / points.Sum(point => (point.X - meanX) * (point.X - meanX));
        slope =
            double.IsFinite(slope) && points.Exists(point => point.X != points[0].X) ? slope : 0;
        return served => served with { Number = meanY + (slope * (served.Number - meanX)) };
    }
}
