namespace OrleansMl.Core.Reports.Robustness;

/// <summary>The report's section on how a model copes with attacked and with corrupted inputs.</summary>
public sealed class RobustnessSection : IReportSection
{
    /// <summary>An analysis is skipped if it cannot afford this many rows.</summary>
    internal const int MinimumRows = 20;

    private const int MaxDecodedRows = 100;

    /// <inheritdoc/>
    public string Name => ReportSections.Robustness;

    /// <inheritdoc/>
    public void WriteTask(ReportContext context, SectionWriter section) =>
        section.Skip("attacks and corruptions", context.TaskObstacle);

    /// <inheritdoc/>
    public void Write(ReportContext context, SectionWriter section)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(section);
        if (context.Evaluated.Count == 0 || context.Features.Count == 0)
        {
            section.Skip("attacks and corruptions", "there are no rows to change");
            return;
        }

        if (context.HasImageFiles)
        {
            if (!context.IsFull)
            {
                section.Skip(
                    "attacks and corruptions",
                    "for image files, they are part of the full report (--full)"
                );
                return;
            }
            context = DecodeImages(context);
            section.AddNote(
                $"Image files are changed after they are resized and cropped. At most {MaxDecodedRows} rows are used."
            );
        }

        var features = AttackedFeature.Of(context);
        new AttackAnalysis(context, features, section).Write();
        new CorruptionAnalysis(context, features, section).Write();
    }

    private static ReportContext DecodeImages(ReportContext context)
    {
        var rows = context.Model.Decode(context.Evaluated.Sample(MaxDecodedRows, context.Seed));
        return context with
        {
            Features = [.. rows.Schema.Take(context.Features.Count)],
            Evaluated = rows,
            Predictions = context.Model.Predict(rows),
            Training = ReportRows.Empty,
        };
    }

    /// <summary>Returns the reason for skipping an analysis that exceeds the prediction budget.</summary>
    internal static string TooSlow(ReportContext context) =>
        $"testing even {MinimumRows} rows would need more predictions than the report allows for this model. {(context.IsFull ? "Use a faster model" : "Run the full report")}";
}
