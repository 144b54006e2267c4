using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Core.Retraining;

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

    // A label this many ranges outside those of all earlier rows is no season or trend, and neither is such a factor.
    private const double MaxRanges = 10;
    private const double CertainFactor = 8;
    private const int MinIncidentOutliers = 3;

    // Fewer rows of a new class are probably typing errors.
    private const int MinClassRows = 5;

    // The log-likelihood ratio in favor of inverted labels: the most that one row adds, and the least that a run needs.
    private const double MaxRowEvidence = 3;
    private const double MinRunEvidence = 20;
    private const int MinRunRows = 30;
    private const int MaxRuns = 16;

    // So few rows next to faulty ones are no evidence that the fault began or ended there.
    private const int EdgeRows = 10;

    private const double MirroredCorrelation = -0.5;
    private const double MinConfidence = 0.6;
    private const double MinExchanged = 0.15;

    /// <summary>Returns the fault of each row that shows one alone or as a part of a run; null for the others.</summary>
    public HoldReason?[] CheckRows()
    {
        var reasons = CheckValues();
        if (task is { IsClassifier: true, Classes.Count: 2 })
            FindInvertedRuns(reasons);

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
        if (sums.Rows < MinRunRows)
            return null;

        var numbers = sums[OutcomeSums.ActualByPredicted];
        var found = LabelCheck.Find(
            task.Live,
            new OutcomeBlock(default, default, sums),
            isLossHigh
        );
        var change = Math.Abs(Math.Log(Math.Abs(numbers.Numerator / numbers.Denominator)));
        switch (found)
        {
            // A weak model ranks some blocks wrongly, but their labels are then still likelier than the opposite ones.
            case (Inverted, var message) when !task.IsClassifier || block.Sum(WeighInversion) > 0:
                return new(Inverted, message);
            case (Rescaled, var message) when !(change < Math.Log(MinFactor)):
                return new(Rescaled, message) { IsCertain = change > Math.Log(CertainFactor) };
        }

        if (!isLossHigh)
            return null;

        if (
            numbers.CrossDeviations
                / Math.Sqrt(numbers.NumeratorDeviations * numbers.DenominatorDeviations)
            < MirroredCorrelation
        )
            return new(Inverted, "The labels look inverted: they fall where the predictions rise.")
            {
                IsCertain = false,
            };

        // Exchanged classes, and a rare class that is inverted, leave too few rows of some class for the check above.
        var accuracy = sums[MetricNames.Accuracy].Estimate()?.Value;
        return
            (
                accuracy < 0.5 / task.Classes.Count
                || CountExchanged(block) >= MinExchanged * block.Count
            )
            && block.Average(row => row.Prediction.Value.Confidence) >= MinConfidence
            ? new(
                Inverted,
                Invariant(
                    $"The labels look exchanged: only {100 * accuracy:0}% of them match the predictions, which are confident."
                )
            )
            {
                IsCertain = false,
            }
            : null;
    }

    private static double WeighInversion(OutcomeRow row)
    {
        var predicted = row.Prediction.Value;
        return
            predicted.Probabilities?.TryGetValue(
                predicted.MatchClass(row.Truth!.Value.AsText()!),
                out var probability
            ) == true
            ? Math.Clamp(Math.Log((1 - probability) / probability), -MaxRowEvidence, MaxRowEvidence)
            : 0;
    }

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
        var statistics = dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == task.Label)
            .ToList();
        if (
            statistics.Min(column => column.Minimum) is not { } min
            || statistics.Max(column => column.Maximum) is not { } max
            || min == max
        )
            return;

        var margin = MaxRanges * (max - min);
        var reason = new HoldReason(
            "implausible_labels",
            Invariant(
                $"Their labels lie far outside the range of all earlier ones, {min:G4} to {max:G4}."
            )
        );
        // Placeholders for an unknown outcome stand out sooner.
        foreach (
            var row in FindOutside((max - min) / 2)
                .Where(row =>
                    rows[row].Truth!.Value.AsNumber() is 0 or -1 or -99 or -999 or 999 or 9999
                )
        )
            reasons[row] = reason;

        var outliers = FindOutside(margin);

        // Several are an incident, whose small labels stay within the margin.
        foreach (var row in outliers.Count < MinIncidentOutliers ? outliers : FindOutside(0))
            reasons[row] = reason;

        foreach (var (first, next) in outliers.Zip(outliers.Skip(1)))
        {
            if (next - first <= EdgeRows)
                Array.Fill(reasons, reason, first, next - first);
        }

        List<int> FindOutside(double distance) =>
            [
                .. Enumerable
                    .Range(0, rows.Count)
                    .Where(row =>
                        rows[row].Truth!.Value.AsNumber() is { } actual
                        && (actual < min - distance || actual > max + distance)
                    ),
            ];
    }

    // A frequent new class is learned, unless it has taken the place of a known one.
    private void FindUnknownClasses(HoldReason?[] reasons)
    {
        var labels = rows.Select(row => task.SpellLabel(row)!).ToList();
        var counts = labels.CountBy(label => label).ToDictionary();
        var hasLostClass = task.Classes.Any(name =>
            !counts.ContainsKey(name)
            && rows.Sum(row => row.Prediction.Value.Probabilities?.GetValueOrDefault(name) ?? 0)
                >= MinClassRows
        );
        var unknown = counts
            .Where(each =>
                ClassSpelling.Find(task.Classes, each.Key) is null
                && (task.IsBinary || hasLostClass || each.Value < MinClassRows)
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

    // An incident begins and ends anywhere, so the runs with the most evidence are checked, and not fixed blocks.
    private void FindInvertedRuns(HoldReason?[] reasons)
    {
        double[] evidence = [.. rows.Select(WeighInversion)];
        for (var run = 0; run < MaxRuns; run++)
        {
            var (start, end, sum) = RowRuns.FindLargest(evidence);
            if (sum < MinRunEvidence)
                return;

            start = start < EdgeRows ? 0 : start;
            end = rows.Count - end < EdgeRows ? rows.Count : end;

            if (CheckBlock([.. rows.Take(start..end)], isLossHigh: false) is { } reason)
                Array.Fill(reasons, reason, start, end - start);
            Array.Fill(evidence, -MinRunEvidence, start, end - start);
        }
    }
}
