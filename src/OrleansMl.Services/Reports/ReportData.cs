using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Rows;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Reports;

/// <summary>The sampled rows of a report, before the model has scored them.</summary>
internal sealed record ReportData(
    ReportTarget Target,
    RowSelection Selection,
    DatasetInputs Mapping,
    OutputReader Reader,
    ReportRows Evaluated,
    ReportRows Training
)
{
    /// <summary>Notes on the sampling, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The rows that were left out for their labels; null if there are none.</summary>
    public UnexpectedLabels? Stray { get; init; }
}
