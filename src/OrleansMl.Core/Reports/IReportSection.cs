namespace OrleansMl.Core.Reports;

/// <summary>Computes a section of model reports. Several implementations may share a name; they then fill one section, in registration order.</summary>
public interface IReportSection
{
    /// <summary>One of <see cref="ReportSections.Names"/>.</summary>
    string Name { get; }

    /// <summary>Whether the section needs rows and predictions. If none are available, it is skipped with the reason.</summary>
    bool NeedsRows => true;

    /// <summary>Computes the section on the report's own thread, so it may block. An exception ends this section only.</summary>
    void Write(ReportContext context, SectionWriter section);

    /// <summary>Like <see cref="Write"/>, for a named task. The context then has the task's scores instead of rows and predictions.</summary>
    void WriteTask(ReportContext context, SectionWriter section) => Write(context, section);
}
