using OrleansMl.Contracts.Reports;

namespace OrleansMl.Grains.Reports;

/// <summary>Persistent state of a version's reports.</summary>
[GenerateSerializer]
[Alias("oml.ModelReportState")]
internal sealed record ModelReportState
{
    /// <summary>At most one short and one full report, newest first.</summary>
    [Id(0)]
    public ReportSummary[] Reports { get; init; } = [];
}
