namespace OrleansMl.Core.Reports.Privacy;

/// <summary>Reports the differential privacy of a version's training, so that promotion rules can require it.</summary>
public sealed class GuaranteeSection : IReportSection
{
    /// <inheritdoc/>
    public string Name => ReportSections.Privacy;

    /// <inheritdoc/>
    public bool NeedsRows => false;

    /// <inheritdoc/>
    public void Write(ReportContext context, SectionWriter section)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(section);
        if (context.Version.Lineage.Privacy is not { } guarantee)
            return;

        section.AddMetric(
            "epsilon",
            "Differential privacy: epsilon",
            guarantee.Epsilon,
            higherIsBetter: false
        );
        section.AddMetric(
            "delta",
            "Differential privacy: delta",
            guarantee.Delta,
            higherIsBetter: false
        );
        section.AddNote(
            $"Not covered by differential privacy: {string.Join("; ", guarantee.NotCovered)}."
        );
    }
}
