using OrleansMl.Core.Training.Evaluators;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// How new ground truth changes stored statistics. The rows of a query or series can arrive in several parts, so a change replaces what
/// their unit added before.
/// </summary>
/// <param name="Window">The window that changes; null for the experiment.</param>
public sealed record QualityChange(
    QualityPeriod? Window,
    int Version,
    string Reference,
    MetricSums Removed,
    MetricSums Added
)
{
    /// <summary>Returns whether <see cref="Of"/> needs the rows of a request that are not new.</summary>
    public static bool NeedsWholeRequest(TaskEvaluator evaluator) =>
        evaluator.Unit != EvaluationUnit.Row;

    /// <summary>Returns the changes that the newly joined rows of one request cause.</summary>
    /// <param name="request">The request's rows, including the new ones.</param>
    public static IEnumerable<QualityChange> Of(
        TaskEvaluator evaluator,
        IReadOnlyList<JoinedRow> request,
        IEnumerable<JoinedRow> joined
    )
    {
        var added = joined.Select(row => row.Prediction.Row).ToHashSet();
        var before = SumUnits(
            evaluator,
            [
                .. request.Select(row =>
                    added.Contains(row.Prediction.Row)
                        ? new JoinedRow(row.Prediction, null, null)
                        : row
                ),
            ]
        );
        var after = SumUnits(evaluator, request);

        var first = request[0].Prediction;
        foreach (var window in before.Concat(after).Select(units => units.Key).Distinct())
            yield return new QualityChange(
                window,
                first.Version,
                first.Reference,
                QualityMeasures.Sum(before[window]),
                QualityMeasures.Sum(after[window])
            );
    }

    public void ApplyTo(MetricSums sums)
    {
        // The window has expired, or a silo of an earlier release has replaced its statistics.
        if (
            sums.Rows < Removed.Rows
            || Removed.Ratios.Any(ratio => sums[ratio.Key].Count < ratio.Value.Count)
        )
        {
            if (Added.Rows > Removed.Rows)
                sums.Add(Added);
            return;
        }

        sums.Rows -= Removed.Rows;
        foreach (var (name, part) in Removed.Ratios)
            sums.Ratios[name] = Subtract(sums[name], part);
        foreach (var (score, part) in Removed.ToHistogram().Scores)
        {
            sums.Scores.Remove(score, out var all);
            if (all != part && all != default)
                sums.Scores[score] = new ScoreCounts(
                    all.Positives - part.Positives,
                    all.Negatives - part.Negatives
                );
        }
        sums.Add(Added);
    }

    // The pairwise update also holds for units with a negative weight.
    private static RatioSums Subtract(RatioSums all, RatioSums part) =>
        all.Count == part.Count
            ? default
            : all.Merge(
                new RatioSums(
                    -part.Count,
                    -part.Numerator,
                    -part.Denominator,
                    -part.NumeratorDeviations,
                    -part.DenominatorDeviations,
                    -part.CrossDeviations
                )
            );

    /// <summary>Returns each unit's statistics under its windows, and under null for the experiment.</summary>
    private static ILookup<QualityPeriod?, MetricSums> SumUnits(
        TaskEvaluator evaluator,
        IReadOnlyList<JoinedRow> request
    )
    {
        List<(QualityPeriod? Window, MetricSums Sums)> units = [];
        foreach (var unit in request.GroupBy(row => UnitOf(evaluator, row)))
        {
            var reported = unit.Where(row => row.Outcome is not null).ToList();
            if (reported.Count == 0)
                continue;

            // A query cannot be divided, so it moves to the window of its latest grade. A forecast's steps stay in theirs.
            var isQuery = evaluator.Unit is EvaluationUnit.Query;
            var whole = SumUnit(evaluator, isQuery ? [.. unit] : reported);
            units.Add((null, whole));
            if (evaluator.Unit is EvaluationUnit.Series)
                units.AddRange(
                    reported.GroupBy(
                        row => row.Window,
                        (window, rows) => (window, SumUnit(evaluator, [.. rows]))
                    )
                );
            else
                units.Add((reported.MaxBy(row => row.Window!.Begin)!.Window, whole));
        }
        return units.ToLookup(unit => unit.Window, unit => unit.Sums);
    }

    private static string? UnitOf(TaskEvaluator evaluator, JoinedRow row) =>
        evaluator.Unit switch
        {
            EvaluationUnit.Query => row.Outcome?.Query,
            EvaluationUnit.Series => row.Prediction.Value.Unit,
            _ => Invariant($"{row.Prediction.Row}"),
        };

    private static MetricSums SumUnit(TaskEvaluator evaluator, List<JoinedRow> rows)
    {
        // As in trec_eval, an ungraded candidate is irrelevant. Leaving it out would give every version a perfect score for a single click.
        var irrelevant = new GroundTruth(null, 0);
        ScoredRow[] scored =
        [
            .. rows.Select(row =>
                    row.Outcome is null
                        ? evaluator.Score(row.Prediction.Value, irrelevant)
                        : row.Score(evaluator)
                )
                .OfType<ScoredRow>(),
        ];

        var sums = new MetricSums();
        evaluator.Add(sums, scored);
        sums.Rows = rows.Count(row => row.Outcome is not null);
        return sums;
    }
}
