using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports the ROC and precision-recall curves: of the positive class, or of each class against the rest.</summary>
internal static class RankingCurves
{
    private const int MaxCurves = 6;

    /// <summary>Points that are closer together than this are left out of a curve.</summary>
    private const double Resolution = 0.01;

    public static void Write(ScoredRows scored, ConfusionMatrix confusion, SectionWriter section)
    {
        var context = scored.Context;
        var labels = context.PositiveClass is { } only
            ? [only]
            : Enumerable.Range(0, context.Classes.Count);
        var ranked = labels
            .Select(label => (Label: label, Scores: Rank(scored, label)))
            .Where(curve => curve.Scores is not null)
            .OrderBy(curve => curve.Scores!.RocAuc())
            .ToList();
        if (ranked.Count == 0)
        {
            section.Skip("the ROC and precision-recall curves", "all rows have the same class");
            return;
        }

        List<ReportSeries> roc = [];
        List<ReportSeries> pr = [];
        foreach (var (label, scores) in ranked.Take(MaxCurves).OrderBy(curve => curve.Label))
        {
            roc.Add(
                Curve($"{context.Classes[label]} (AUC {scores!.RocAuc():0.000})", RocPoints(scores))
            );
            pr.Add(
                Curve(
                    $"{context.Classes[label]} (AUC {scores.AveragePrecision():0.000})",
                    PrPoints(scores)
                )
            );
        }

        roc.Add(
            new ReportSeries
            {
                Name = "Random ranking",
                X = [0, 1],
                Y = [0, 1],
                IsReference = true,
            }
        );
        if (context.PositiveClass is { } positive)
            AddOperatingPoint(confusion, positive, roc, pr);

        var scope = (context.PositiveClass, ranked.Count) switch
        {
            (not null, _) => "",
            (_, > MaxCurves) =>
                $" The {MaxCurves} classes with the lowest ROC AUC are shown, as one-vs-rest curves.",
            _ => " Each class is compared with the rest.",
        };
        section.Add(
            new ReportChart
            {
                Name = "roc_curve",
                Title = "ROC curve",
                Description =
                    $"Each point is a decision threshold; the top left corner is best.{scope}",
                Kind = ChartKind.Line,
                XLabel = "False positive rate",
                YLabel = "True positive rate",
                Series = roc,
            }
        );
        section.Add(
            new ReportChart
            {
                Name = "precision_recall_curve",
                Title = "Precision-recall curve",
                Description =
                    $"Each point is a decision threshold; the top right corner is best.{scope}",
                Kind = ChartKind.Line,
                XLabel = "Recall",
                YLabel = "Precision",
                Series = pr,
            }
        );
    }

    private static RankedScores? Rank(ScoredRows scored, int label) =>
        RankedScores.Of(
            Array.ConvertAll(scored.All, row =>
                (float)scored.Context.Predictions.ProbabilityOf(row, label)
            ),
            Array.ConvertAll(scored.Targets, target => (int)target == label)
        );

    private static List<(double X, double Y)> RocPoints(RankedScores scores) =>
        [
            (0, 0),
            .. scores.Levels.Select(level =>
                (
                    (double)level.FalsePositives / scores.Negatives,
                    (double)level.TruePositives / scores.Positives
                )
            ),
        ];

    private static List<(double X, double Y)> PrPoints(RankedScores scores) =>
        [
            (0, scores.Levels[0].Precision),
            .. scores.Levels.Select(level =>
                ((double)level.TruePositives / scores.Positives, level.Precision)
            ),
        ];

    private static ReportSeries Curve(string name, List<(double X, double Y)> points)
    {
        List<(double X, double Y)> kept = [points[0]];
        foreach (var (index, point) in points.Index())
        {
            var distance = Math.Abs(point.X - kept[^1].X) + Math.Abs(point.Y - kept[^1].Y);
            if (distance >= Resolution || index == points.Count - 1)
                kept.Add(point);
        }
        return new ReportSeries
        {
            Name = name,
            X = [.. kept.Select(point => point.X)],
            Y = [.. kept.Select(point => point.Y)],
        };
    }

    private static void AddOperatingPoint(
        ConfusionMatrix confusion,
        int positive,
        List<ReportSeries> roc,
        List<ReportSeries> pr
    )
    {
        const string Name = "The model's threshold";
        var prevalence = (double)confusion.Actual(positive) / confusion.Total;
        pr.Add(
            new ReportSeries
            {
                Name = "Random ranking",
                X = [0, 1],
                Y = [prevalence, prevalence],
                IsReference = true,
            }
        );

        roc.Add(
            new ReportSeries
            {
                Name = Name,
                X = [1 - confusion.Recall(1 - positive)],
                Y = [confusion.Recall(positive)],
            }
        );
        if (confusion.Predicted(positive) > 0)
            pr.Add(
                new ReportSeries
                {
                    Name = Name,
                    X = [confusion.Recall(positive)],
                    Y = [confusion.Precision(positive)],
                }
            );
    }
}
