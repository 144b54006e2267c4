using OrleansMl.Core.Training.Evaluators;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>
/// How new or corrected ground truth changes stored statistics. The rows of a query or series can arrive in several parts, so a change replaces
/// what their unit added before.
/// </summary>
public sealed record QualityChange(SumsKey Key, MetricSums Removed, MetricSums Added)
{
    /// <summary>Returns the changes that new or corrected outcomes cause.</summary>
    /// <param name="stored">The rows of their request, or of their forecast's series and origin. Tasks whose unit is the row need none.</param>
    /// <param name="changed">The rows that have changed, which replace stored ones.</param>
    public static IEnumerable<QualityChange> Of(
        TaskEvaluator evaluator,
        IReadOnlyList<JoinedRow> stored,
        IReadOnlyList<(JoinedRow Before, JoinedRow After)> changed
    )
    {
        var others = stored.ExceptBy(changed.Select(row => KeyOf(row.After)), KeyOf).ToList();
        var removed = SumUnits(evaluator, [.. others, .. changed.Select(row => row.Before)]);
        var added = SumUnits(evaluator, [.. others, .. changed.Select(row => row.After)]);
        foreach (var key in removed.Concat(added).Select(units => units.Key).Distinct())
        {
            var sums = QualityMeasures.Sum(added[key]);
            if (
                key.Kind is SumsKind.Step
                && evaluator.Unit is EvaluationUnit.Row
                && removed.Count == 0
            )
            {
                foreach (var (name, ratio) in sums.Ratios.ToList())
                    sums.Add(StepSums.ByRequest + name, ratio.Numerator, ratio.Denominator);
            }
            yield return new QualityChange(key, QualityMeasures.Sum(removed[key]), sums);
        }
    }

    /// <summary>Removes and returns the newly joined rows whose forecast another request has had judged already.</summary>
    /// <param name="counted">The rows of the forecast's series and origin that count so far.</param>
    public static IReadOnlyList<LoggedPrediction> RemoveRepeats(
        IReadOnlyList<JoinedRow> counted,
        ICollection<(JoinedRow Before, JoinedRow After)> changed
    )
    {
        List<LoggedPrediction> known = [.. counted.Select(row => row.Prediction)];
        List<LoggedPrediction> repeated = [];
        foreach (var row in changed.Where(row => row.Before.Outcome is null).ToList())
        {
            var isRepeat = known.Exists(row.After.Prediction.Repeats);
            (isRepeat ? repeated : known).Add(row.After.Prediction);
            if (isRepeat)
                changed.Remove(row);
        }
        return repeated;
    }

    /// <summary>Returns the changes that count newly stored predictions in their windows.</summary>
    public static IEnumerable<QualityChange> OfPredictions(
        IEnumerable<LoggedPrediction> predictions,
        int windowSeconds
    ) =>
        predictions
            .Where(prediction => prediction.IsServed)
            .CountBy(prediction =>
                SumsKey.OfPrediction(prediction.At, windowSeconds, prediction.Version)
            )
            .Select(window => new QualityChange(
                window.Key,
                new(),
                OutcomeSums.OfPredictions(window.Value)
            ));

    /// <summary>Returns the changes for rows that were predicted and scored elsewhere, within one window.</summary>
    public static IEnumerable<QualityChange> OfWindow(QualityWindow window) =>
        [
            new(
                SumsKey.OfArrival(
                    new(window.Begin, window.Seconds),
                    window.Version,
                    window.Reference
                ),
                new(),
                window.Tally
            ),
            new(
                new SumsKey(SumsKind.Prediction, window.Begin, window.Seconds, window.Version),
                new(),
                QualityMeasures.Sum([window.Tally, OutcomeSums.OfPredictions(window.Tally.Rows)])
            ),
        ];

    public void ApplyTo(MetricSums sums)
    {
        // The statistics lack what is to be removed, as when the window has expired.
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

    private static ILookup<SumsKey, MetricSums> SumUnits(
        TaskEvaluator evaluator,
        IReadOnlyList<JoinedRow> rows
    )
    {
        List<(SumsKey Key, MetricSums Sums)> units = [];
        foreach (var unit in rows.GroupBy(row => UnitOf(evaluator, row)))
        {
            var reported = unit.Where(row => row.Outcome is not null).ToList();
            if (reported.Count == 0)
                continue;

            // A query cannot be divided, so it moves to the window of its latest grade. A forecast's steps stay in theirs.
            if (evaluator.Unit is EvaluationUnit.Series)
            {
                var groups = reported
                    .SelectMany(KeysOf, (row, key) => (row, key))
                    .GroupBy(each => each.key, each => each.row);
                units.AddRange(groups.Select(group => (group.Key, SumUnit(evaluator, [.. group]))));
                continue;
            }

            var whole =
                evaluator.Unit is EvaluationUnit.Row
                    ? SumRows(evaluator, reported)
                    : SumUnit(evaluator, [.. unit]);
            var latest = reported.MaxBy(row => (row.IsInPredictionWindow, row.Window!.Begin))!;
            units.AddRange(KeysOf(latest).Select(key => (key, whole)));
        }

        var byWindow = rows.Where(row => row is { Outcome: not null, IsInPredictionWindow: true })
            .GroupBy(PredictionKeyOf);
        units.AddRange(byWindow.Select(window => (window.Key, OutcomeSums.Of(evaluator, window))));
        return units.ToLookup(unit => unit.Key, unit => unit.Sums);
    }

    private static IEnumerable<SumsKey> KeysOf(JoinedRow row)
    {
        var prediction = row.Prediction;
        var experiment = prediction.Experiment;
        yield return SumsKey.OfExperiment(experiment, prediction.Version);
        yield return SumsKey.OfArrival(row.Window!, prediction.Version, prediction.Reference);
        if (!row.IsInPredictionWindow)
            yield break;

        yield return PredictionKeyOf(row);
        if (prediction.CanaryStep is { } step)
            yield return new SumsKey(SumsKind.Step, experiment, step, prediction.Version);
    }

    private static (string, int) KeyOf(JoinedRow row) => (row.Prediction.Id, row.Prediction.Row);

    private static SumsKey PredictionKeyOf(JoinedRow row) =>
        SumsKey.OfPrediction(row.Prediction.At, row.Window!.Seconds, row.Prediction.Version);

    // Independent rows are summed together if they count in the same places.
    private static object? UnitOf(TaskEvaluator evaluator, JoinedRow row) =>
        evaluator.Unit switch
        {
            EvaluationUnit.Query => row.Outcome?.Query,
            EvaluationUnit.Series => row.Prediction.Value.Unit,
            _ when row.Window is null => null,
            _ => (
                row.Window,
                row.IsInPredictionWindow,
                PredictionKeyOf(row),
                row.Prediction.Reference,
                row.Prediction.Experiment,
                row.Prediction.CanaryStep
            ),
        };

    private static MetricSums SumRows(TaskEvaluator evaluator, List<JoinedRow> rows)
    {
        var sums = new MetricSums();
        foreach (var row in rows)
        {
            if (row.Score(evaluator) is { } scored)
                evaluator.Add(sums, scored);
        }

        sums.Rows = rows.Count;
        return sums;
    }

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
