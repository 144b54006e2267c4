using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Reports.Rows;

/// <summary>The model of a report without rows, whose sections predict nothing.</summary>
/// <param name="reason">Why there are no rows.</param>
internal sealed class NoModel(string reason) : IReportModel
{
    public ReportPredictions Predict(ReportRows rows) =>
        throw new InvalidOperationException(reason);

    public IReadOnlyList<InferenceTensor> Encode(ReportRows rows) =>
        throw new InvalidOperationException(reason);

    public ReportPredictions Predict(IReadOnlyList<InferenceTensor> inputs) =>
        throw new InvalidOperationException(reason);
}
