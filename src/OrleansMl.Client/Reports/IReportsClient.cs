using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Reports;

/// <inheritdoc cref="ReportsClient"/>
public interface IReportsClient
{
    /// <inheritdoc cref="ReportsClient.SubmitAsync"/>
    Task<WorkSnapshot> SubmitAsync(
        ReportRequest request,
        bool again = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ReportsClient.ComputeAsync"/>
    Task<ModelReport> ComputeAsync(
        ReportRequest request,
        bool again = false,
        IProgress<WorkSnapshot>? progress = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ReportsClient.GetAsync"/>
    Task<ModelReport> GetAsync(
        string model,
        string reference,
        bool? full = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ReportsClient.CompareAsync"/>
    Task<ReportComparison> CompareAsync(
        string model,
        string reference,
        string against,
        bool? full = null,
        CancellationToken cancellationToken = default
    );
}
