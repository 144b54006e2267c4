using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Screens;

/// <summary>Finds labels that no model should learn, by comparing them with the served predictions.</summary>
/// <param name="rows">Rows with outcomes, in the order of their predictions.</param>
/// <param name="dataset">The rows so far.</param>
internal sealed class LabelScreen(
    RetrainedTask task,
    IReadOnlyList<OutcomeRow> rows,
    DatasetManifest dataset
)
{
    private const string Inverted = "inverted_labels";
    private const string Rescaled = "rescaled_labels";

    // Holidays come close to this factor.
    private const double MinFactor = 3;
    private const int MinIncidentOutliers = 3;

    // Fewer rows of a new class are probably typing errors.
    private const int MinClassRows = 5;

    // The log-likelihood ratio in favor of inverted labels that a run needs.
    private const double MinRunEvidence = 20;
    private const int MaxRuns = 16;

    // Real errors come in runs too, so restoring the numbers must divide their errors by this factor.
    private const double MinRestoredGain = 2.5;

    // A week of little traffic has no more rows.
    private const int MinBlockRows = 16;

    // So few rows next to faulty ones are no evidence that the fault began or ended there.
    private const int EdgeRows = 10;

    // The negative correlation of mirrored numbers, also in standard errors.
    private const double MinMirroring = 0.5;
    private const double MinMirroringErrors = 3.3;

    private const double MinExchanged = 0.15;

    public static bool IsInversion(HoldReason? reason) => reason is { Cause: Inverted };

    /// <summary>Returns the fault of each row that shows one alone or as a part of a run; null for the others.</summary>
    public HoldReason?[] CheckRows()
    {
        var reasons = CheckValues();
        foreach (var evidence in LabelInversions.Weigh(task, rows, ListStatistics()))
            FindInvertedRuns(reasons, evidence);

        return reasons;
    }

    /// <summary>Returns the fault of each label that is implausible whatever was predicted; null for the others.</summary>
    public HoldReason?[] CheckValues()
    {
        var reasons = new HoldReason?[rows.Count];
        if (task.IsClassifier)
            FindUnknownClasses(reasons);
        else
            FindOutliers(reasons);

        return reasons;
    }

    /// <summary>Returns the fault of a block's labels, or null.</summary>
    public HoldReason? CheckBlock(IReadOnlyList<OutcomeRow> block, bool isLossHigh)
    {
        var evaluator = task.Live.Evaluator;
        var joined = block
            .Select(row => new JoinedRow(
                row.Prediction,
                new(
                    row.Prediction.Id,
                    row.Prediction.Row,
                    row.Prediction.Version,
                    row.Prediction.At,
                    row.Truth!.Value.Label,
                    row.Truth.Value.Number
                ),
                null
            ))
            .ToList();
        var sums = OutcomeSums.Of(evaluator, joined);
        foreach (var scored in joined.Select(row => row.Score(evaluator)).OfType<ScoredRow>())
            evaluator.Add(sums, scored);
        if (sums.Rows < MinBlockRows)
            return null;

        var numbers = sums[OutcomeSums.ActualByPredicted];
        var found = LabelCheck.Find(
            task.Live,
            new OutcomeBlock(default, default, sums),
            isLossHigh
        );
        var change = Math.Abs(Math.Log(Math.Abs(FitFactor(numbers))));
        switch (found)
        {
            // A weak model ranks some blocks wrongly, but their labels are then still likelier than the opposite ones.
            case (Inverted, var message)
                when !task.IsClassifier || block.Sum(LabelInversions.WeighOpposite) > 0:
                return new(Inverted, message);
            case (Rescaled, var message) when !(change < Math.Log(MinFactor)):
                return new(Rescaled, message) { IsCertain = false };
        }

        if (!isLossHigh)
            return null;

        if (
            numbers.CrossDeviations
                / Math.Sqrt(numbers.NumeratorDeviations * numbers.DenominatorDeviations)
            < -Math.Max(MinMirroring, MinMirroringErrors / Math.Sqrt(sums.Rows))
        )
            return new(Inverted, "The labels look inverted: they fall where the predictions rise.")
            {
                IsCertain = false,
            };

        // Exchanged classes, and a rare class that is inverted, leave too few rows of some class for the check above.
        var accuracy = sums[MetricNames.Accuracy].Estimate()?.Value;
        return
            accuracy < 0.5 / task.Classes.Count
            || CountExchanged(block) >= MinExchanged * block.Count
            ? new(
                Inverted,
                Invariant(
                    $"The labels look exchanged: only {100 * accuracy:0}% of them match the predictions."
                )
            )
            {
                IsCertain = false,
            }
            : null;
    }

    // Least squares through the origin. A ratio of means would be arbitrary for labels around 0.
    private static double FitFactor(RatioSums numbers) =>
        (numbers.CrossDeviations + (numbers.Numerator * numbers.Denominator / numbers.Count))
        / (
            numbers.DenominatorDeviations
            + (numbers.Denominator * numbers.Denominator / numbers.Count)
        );

    private List<ColumnStatistics> ListStatistics() =>
        [
            .. dataset
                .Statistics.SelectMany(split => split.Columns)
                .Where(column => column.Column == task.Label),
        ];

    /// <summary>Returns how many more rows would be right if two or more classes changed their names.</summary>
    private int CountExchanged(IReadOnlyList<OutcomeRow> block)
    {
        var renamed = (
            from labels in block.GroupBy(row => row.Prediction.Value.Label, task.SpellLabel)
            let usual = labels.CountBy(label => label!).MaxBy(each => each.Value)
            let gain = usual.Value - labels.Count(label => label == labels.Key)
            where gain >= MinClassRows
            select (Predicted: labels.Key, Reported: usual.Key, Gain: gain)
        ).ToList();

        // A real change moves the rows in one direction, whereas an exchange leads back to its start.
        var exchanged = renamed.FindAll(each =>
            renamed.Exists(other => other.Predicted == each.Reported)
            && renamed.Exists(other => other.Reported == each.Predicted)
        );
        return exchanged.Count > 1 ? exchanged.Sum(each => each.Gain) : 0;
    }

    private void FindOutliers(HoldReason?[] reasons)
    {
        var statistics = ListStatistics();
        if (
            statistics.Min(column => column.Minimum) is not { } min
            || statistics.Max(column => column.Maximum) is not { } max
            || min == max
        )
            return;

        var range = new LabelRange(min, max);
        var reason = new HoldReason(
            "implausible_labels",
            Invariant(
                $"Their labels lie far outside the range of all earlier ones, {min:G4} to {max:G4}."
            )
        );

        // Several are an incident, whose small labels are not as far.
        foreach (
            var row in Find(
                Find(range.IsFar).Count < MinIncidentOutliers
                    ? range.IsImplausible
                    : label => range.Excludes(label)
            )
        )
            reasons[row] = reason;

        List<int> Find(Func<double, bool> isOutside) =>
            [
                .. Enumerable
                    .Range(0, rows.Count)
                    .Where(row =>
                        rows[row].Truth!.Value.AsNumber() is { } actual && isOutside(actual)
                    ),
            ];
    }

    // A frequent new class is learned, unless it has taken the place of a known one.
    private void FindUnknownClasses(HoldReason?[] reasons)
    {
        var labels = rows.Select(row => task.SpellLabel(row)!).ToList();
        var counts = labels.CountBy(label => label).ToDictionary();
        var unknown = counts
            .Where(each =>
                ClassSpelling.Find(task.Classes, each.Key) is null
                && (task.IsBinary || each.Value < MinClassRows || IsRenamed(each.Key, labels))
            )
            .ToDictionary(
                each => each.Key,
                each => new HoldReason(
                    HoldReason.UnknownLabels,
                    $"Their label '{each.Key}' is no class of the model."
                )
            );
        foreach (var (index, label) in labels.Index())
            reasons[index] = unknown.GetValueOrDefault(label);
    }

    /// <summary>
    /// Checks whether a known class is absent all around a new one's rows, although the predictions there promise it half as many. The whole
    /// cycle need not lack it, because late outcomes mix the rows of an incident with those from before and after.
    /// </summary>
    private bool IsRenamed(string name, List<string> labels)
    {
        var first = labels.IndexOf(name);
        var last = labels.LastIndexOf(name);
        var count = labels.Count(label => label == name);
        return task
            .Classes.Except(labels[first..last])
            .Any(known =>
            {
                var start = labels.LastIndexOf(known, first) + 1;
                var end = labels.IndexOf(known, last) is >= 0 and var next ? next : labels.Count;
                var promised = rows.Take(start..end)
                    .Sum(row => row.Prediction.Value.Probabilities?.GetValueOrDefault(known) ?? 0);
                return 2 * promised >= count;
            });
    }

    // An incident begins and ends anywhere, so the runs with the most evidence are checked, and not fixed blocks.
    private void FindInvertedRuns(HoldReason?[] reasons, double[] evidence)
    {
        for (var run = 0; run < MaxRuns; run++)
        {
            var (start, end, sum) = RowRuns.FindLargest(evidence);
            if (sum < MinRunEvidence)
                return;

            var isLossHigh = task.IsClassifier
                ? task.Classes.Count > 2
                : sum / (end - start) > Math.Log(MinRestoredGain);
            start = start < EdgeRows ? 0 : start;
            end = rows.Count - end < EdgeRows ? rows.Count : end;
            var reason = CheckBlock([.. rows.Take(start..end)], isLossHigh);
            for (var row = start; row < end && IsInversion(reason); row++)
                reasons[row] ??= reason;
            Array.Fill(evidence, -MinRunEvidence, start, end - start);
        }
    }
}
