using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Core.Reports;

/// <summary>Collects the results of one section.</summary>
/// <param name="name">The section's name.</param>
public sealed class SectionWriter(string name)
{
    private readonly List<ReportMetric> _metrics = [];
    private readonly List<ReportFinding> _findings = [];
    private readonly List<ReportTable> _tables = [];
    private readonly List<ReportTable> _data = [];
    private readonly List<ReportChart> _charts = [];
    private readonly List<ReportGallery> _galleries = [];
    private readonly List<string> _notes = [];
    private string? _error;

    /// <summary>The findings so far.</summary>
    public IReadOnlyList<ReportFinding> Findings => _findings;

    /// <summary>Adds or replaces a metric. A value that is not finite is left out with a note, so that no promotion rule passes on it.</summary>
    /// <param name="metric">The name without the section's prefix, such as <c>pgd_accuracy</c>.</param>
    /// <param name="title">See <see cref="ReportMetric.Title"/>.</param>
    /// <param name="value">The value.</param>
    /// <param name="higherIsBetter">Null if neither direction is better.</param>
    /// <param name="interval">The 95% confidence interval.</param>
    public void AddMetric(
        string metric,
        string title,
        double value,
        bool? higherIsBetter = null,
        ConfidenceInterval? interval = null
    )
    {
        _metrics.RemoveAll(known => known.Name == metric);
        if (!double.IsFinite(value))
        {
            AddNote($"{name}.{metric} is undefined for these rows.");
            return;
        }

        _metrics.Add(
            new ReportMetric
            {
                Name = metric,
                Title = title,
                Value = value,
                HigherIsBetter = higherIsBetter,
                Interval = interval,
            }
        );
    }

    /// <summary>Adds a finding; see <see cref="ReportFinding"/>.</summary>
    public void AddFinding(
        FindingSeverity severity,
        string code,
        string message,
        string measurement,
        string advice
    ) =>
        _findings.Add(
            new ReportFinding
            {
                Severity = severity,
                Code = code,
                Message = message,
                Figure = measurement,
                Advice = advice,
                Section = name,
            }
        );

    /// <summary>Adds a table.</summary>
    public void Add(ReportTable table) => _tables.Add(table);

    /// <summary>Adds per-row values for export; see <see cref="ReportSection.Data"/>.</summary>
    public void AddData(ReportTable table) => _data.Add(table);

    /// <summary>Adds a chart.</summary>
    public void Add(ReportChart chart) => _charts.Add(chart);

    /// <summary>Adds images.</summary>
    public void Add(ReportGallery gallery) => _galleries.Add(gallery);

    /// <summary>Adds a sentence on the method or its limits.</summary>
    public void AddNote(string note) => _notes.Add(note);

    /// <summary>Records that an analysis did not run, as <c>Skipped {analysis}: {reason}.</c></summary>
    public void Skip(string analysis, string reason)
    {
        ArgumentNullException.ThrowIfNull(reason);
        AddNote($"Skipped {analysis}: {reason.TrimEnd('.')}.");
    }

    /// <summary>Records an error that ended part of the section.</summary>
    public void Fail(string error) => _error = _error is null ? error : $"{_error} {error}";

    /// <summary>Returns the section.</summary>
    public ReportSection Build() =>
        new()
        {
            Name = name,
            Title = $"{char.ToUpperInvariant(name[0])}{name[1..]}",
            Metrics = [.. _metrics],
            Tables = [.. _tables],
            Data = [.. _data],
            Charts = [.. _charts],
            Galleries = [.. _galleries],
            Notes = [.. _notes.Distinct()],
            Error = _error,
        };
}
