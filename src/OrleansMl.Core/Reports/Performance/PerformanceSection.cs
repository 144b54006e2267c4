using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Reports.Tasks;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports how well a model predicts, and where it does not.</summary>
public sealed class PerformanceSection : IReportSection
{
    /// <inheritdoc/>
    public string Name => ReportSections.Performance;

    /// <inheritdoc/>
    public void Write(ReportContext context, SectionWriter section)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(section);
        if (CountNonFinite(context) is var broken and > 0)
        {
            section.AddFinding(
                FindingSeverity.Critical,
                "non_finite_predictions",
                "The model returns NaN or infinity for some rows, so it cannot be scored.",
                $"{broken:N0} of {context.Evaluated.Count:N0} rows",
                "Check those rows for missing or extreme inputs, and impute or scale those inputs before they reach the model."
            );
            return;
        }

        var scored = new ScoredRows(context);
        OverallScores.Write(scored, section);
        if (scored.Overall is ClassMetrics classes)
            WriteClasses(scored, classes.Confusion, section);
        else
            Residuals.Write(scored, section);

        WriteSlices(scored, section);
    }

    /// <inheritdoc/>
    public void WriteTask(ReportContext context, SectionWriter section)
    {
        TaskPerformance.Write(context, section);
        if (context.Task!.SliceObstacle is { } obstacle)
            section.Skip("weak slices and groups", obstacle);
        else
            WriteSlices(new TaskSlices(context), section);
    }

    private static void WriteSlices(ISlicedScores scored, SectionWriter section)
    {
        WeakSlices.Write(scored, section);
        foreach (var column in scored.Context.Options.Groups.Distinct())
            GroupScores.Write(scored, column, section);
    }

    private static int CountNonFinite(ReportContext context)
    {
        var predictions = context.Predictions;
        return Enumerable
            .Range(0, context.Evaluated.Count)
            .Count(row =>
                !double.IsFinite(predictions.Values[row])
                || Enumerable
                    .Range(0, predictions.ClassCount)
                    .Any(label => !double.IsFinite(predictions.ProbabilityOf(row, label)))
            );
    }

    private static void WriteClasses(
        ScoredRows scored,
        ConfusionMatrix confusion,
        SectionWriter section
    )
    {
        PerClassReport.Write(scored, confusion, section);
        if (scored.Context.Predictions.Probabilities is null)
        {
            section.Skip(
                "the ROC, precision-recall and calibration curves",
                "the model returns no probabilities"
            );
            return;
        }

        RankingCurves.Write(scored, confusion, section);
        Calibration.Write(scored, section);
    }
}
