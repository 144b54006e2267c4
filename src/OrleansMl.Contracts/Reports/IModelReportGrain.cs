using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Reports;

/// <summary>
/// Stores the latest short report and the latest full report of a model version. The grain's key is the version's id, such as
/// <c>churn@7</c>. To compute a report, submit a task of the kind <c>report</c>.
/// </summary>
[Alias("oml.IModelReportGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelReportGrain : IGrainWithStringKey
{
    /// <summary>Returns the summaries of the stored reports, newest first.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key)]
    [Alias("List")]
    Task<IReadOnlyList<ReportSummary>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Records a report whose file is already in the artifact store. The record is durable when the call returns.</summary>
    /// <param name="report">The report.</param>
    /// <param name="replace">Whether to replace an existing report of the same kind (short or full). If false, the existing report is kept.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NotFoundException">The version was deleted.</exception>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Store")]
    Task StoreAsync(ReportSummary report, bool replace, CancellationToken cancellationToken);

    /// <summary>Deletes the reports; repeating the call has no effect.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);
}
