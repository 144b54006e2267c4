using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Classification;

namespace OrleansMl.Retraining.Core.Screens;

/// <summary>Decides which of a cycle's new rows are held back, because they belong to an incident.</summary>
/// <param name="rows">Rows with outcomes, in the order of their predictions.</param>
/// <param name="dataset">The rows so far.</param>
/// <param name="inputs">Null if no input can be checked.</param>
/// <param name="lastingRows">A change that lasts this many rows is learned, unless it is certainly a fault and raises the loss.</param>
public sealed class OutcomeScreen(
    RetrainedTask task,
    IReadOnlyList<OutcomeRow> rows,
    DatasetManifest dataset,
    InputScreen? inputs,
    long lastingRows
)
{
    private const int MinBlockRows = 128;
    private const int MaxBlockRows = 1_024;
    private const int MaxBlocks = 32;
    private const int MinRowsForLoss = 20;
    private const int KeptLosses = 16;

    // Multiples of the usual RMSE or log loss.
    private const double HarmfulLoss = 1.1;
    private const double HighLoss = 1.25;
    private const double ExtremeLoss = 2;

    // One impossible outcome must not decide a block's log loss.
    private const double MaxLogLoss = 7;

    private readonly LabelScreen _labels = new(task, rows, dataset);
    private readonly double[] _losses = [.. rows.Select(row => LossOf(task, row))];

    /// <summary>Returns the median of the latest losses; null if there are none.</summary>
    public static double? FindUsualLoss(IEnumerable<double> losses) =>
        losses.ToArray() is [_, ..] known ? OrderStatistics.Median(known) : null;

    /// <summary>Returns the reason to hold each row back, which is null for a sound one, and the memory for the next cycle.</summary>
    public (HoldReason?[] Reasons, ScreenMemory Memory) Check(ScreenMemory memory)
    {
        var found = _labels.CheckRows();
        var subjects = found.OfType<HoldReason>().SelectMany(reason => reason.Subjects).ToHashSet();
        var reasons = Array.ConvertAll(found, reason => IsAccepted(reason) ? null : reason);
        foreach (var (row, reason) in inputs?.CheckRows() ?? [])
        {
            subjects.UnionWith(reason.Subjects);
            if (reasons[row] is not { IsCertain: true } && !IsAccepted(reason))
                found[row] = reasons[row] = reason;
        }

        var losses = memory.Losses.ToList();
        var suspectRows = memory.SuspectRows;
        var blocks = Math.Max(
            1,
            rows.Count / Math.Clamp(rows.Count / MaxBlocks, MinBlockRows, MaxBlockRows)
        );
        List<(int Start, int End, HoldReason Reason, double Usual)> held = [];
        OpenIncident? incident = null;
        for (var block = 0; block < blocks; block++)
        {
            var start = rows.Count * block / blocks;
            var end = rows.Count * (block + 1) / blocks;
            var isNew = suspectRows < lastingRows;
            var hasUncertainRun = false;
            for (var row = start; row < end; row++)
            {
                if (found[row] is not { IsCertain: false })
                    continue;

                hasUncertainRun = true;
                reasons[row] = isNew ? reasons[row] : null;
            }

            var withInputs = Enumerable
                .Range(start, end - start)
                .Where(row => reasons[row] is not { Inputs: [_, ..] })
                .ToList();
            var open = withInputs.FindAll(row => reasons[row] is null);
            var loss = open.Count == 0 ? 0 : Pool(open.Average(row => _losses[row]));
            var usual = FindUsualLoss(losses.TakeLast(KeptLosses)) ?? FindTestLoss();
            var isHigh = loss > HighLoss * usual;
            var isExtreme =
                loss > ExtremeLoss * usual && losses.TakeLast(KeptLosses).All(each => loss > each);
            var suspects = (inputs?.Check(withInputs) ?? [])
                .Append(_labels.CheckBlock(open.ConvertAll(row => rows[row]), isHigh))
                .OfType<HoldReason>()
                .Where(reason => reason.IsCertain || (reason.ResemblesDrift ? isExtreme : isHigh))
                .ToList();
            subjects.UnionWith(suspects.SelectMany(reason => reason.Subjects));
            suspectRows = suspects.Count == 0 && !hasUncertainRun ? 0 : suspectRows + end - start;

            var fault = suspects.Find(reason =>
                !IsAccepted(reason)
                && (isNew || (reason.IsCertain && !(loss < HarmfulLoss * usual)))
            );
            inputs?.Conclude(isHeld: fault is not null);
            incident = fault is null
                ? FindIncident(
                    reasons[start..end].FirstOrDefault(LabelScreen.IsInversion),
                    withInputs.Where(row => LabelScreen.IsInversion(reasons[row])),
                    usual
                )
                : FindIncident(fault, open, usual);
            if (fault is not null)
                held.Add(
                    fault.SpansCycle
                        ? (0, rows.Count, fault, usual ?? loss)
                        : (start, end, fault, usual ?? loss)
                );
            else if (open.Count >= MinRowsForLoss)
                losses.Add(loss);
        }

        foreach (var (start, end, reason, usual) in held)
            Hold(reasons, start, end, reason, usual);

        if (
            memory.Incident is { } earlier
            && memory.SuspectRows < lastingRows
            && !IsAccepted(earlier.Reason)
        )
        {
            var (start, end) = earlier.FindRest(
                _losses[..(rows.Count / blocks)],
                areSquaredErrors: !task.IsClassifier
            );
            for (var row = start; row < end; row++)
                reasons[row] ??= earlier.Reason;
        }

        return (
            reasons,
            new ScreenMemory
            {
                Losses = [.. losses.TakeLast(KeptLosses)],
                SuspectRows = suspectRows,
                Incident = incident,
                Accepted =
                    rows.Count < MinRowsForLoss
                        ? memory.Accepted
                        : [.. memory.Accepted.Where(subjects.Contains)],
            }
        );

        bool IsAccepted(HoldReason? reason) =>
            reason?.Subjects.Any(memory.Accepted.Contains) == true && task.CanLearn(reason.Cause);
    }

    private static double LossOf(RetrainedTask task, OutcomeRow row)
    {
        var predicted = row.Prediction.Value;
        if (!task.IsClassifier)
            return Math.Pow((predicted.Number - row.Truth!.Value.AsNumber()) ?? 0, 2);

        var probability = predicted.Probabilities?.GetValueOrDefault(
            task.SpellLabel(row)!,
            predicted.Rest
        )
            ?? 0;
        return Math.Min(MaxLogLoss, ClassificationEvaluator.LogLossOf(probability));
    }

    private double Pool(double mean) => task.IsClassifier ? mean : Math.Sqrt(mean);

    private double? FindTestLoss() =>
        task
            .Live.FindTestScore(
                task.IsClassifier ? MetricNames.LogLoss : MetricNames.RootMeanSquaredError
            )
            ?.Value;

    private OpenIncident? FindIncident(HoldReason? reason, IEnumerable<int> faulty, double? usual)
    {
        var loss = faulty.Select(row => _losses[row]).DefaultIfEmpty().Average();
        return
            reason is not null
            && usual is { } sound and > 0
            && Pool(loss) > HighLoss * sound
            && double.IsFinite(loss)
            ? new(reason, loss, task.IsClassifier ? sound : sound * sound)
            : null;
    }

    /// <summary>Holds a block, and the rows next to it whose losses show that the fault extends to them.</summary>
    private void Hold(HoldReason?[] reasons, int start, int end, HoldReason reason, double usual)
    {
        var length = end - start;
        var faulty = _losses[start..end].Average();
        var sound = task.IsClassifier ? usual : usual * usual;
        if (Pool(faulty) > HighLoss * usual)
        {
            var limit = Math.Sqrt(faulty * sound);
            var evidence = Array.ConvertAll(_losses, loss =>
                Math.Min(loss, faulty + sound) - limit
            );
            end += RowRuns.CountLeading(evidence.Skip(end).Take(length));
            start -= RowRuns.CountLeading(evidence.Take(start).Reverse().Take(length));
        }

        for (var row = start; row < end; row++)
            reasons[row] ??= reason;
    }
}
