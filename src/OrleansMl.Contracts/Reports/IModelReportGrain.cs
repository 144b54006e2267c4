using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Reports;

/// <summary>The latest short and the latest full report of a model version, keyed by its id (<c>churn@7</c>). To compute one, submit a task of the kind <c>report</c>.</summary>
[Alias("oml.IModelReportGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelReportGrain : IGrainWithStringKey
{
    /// <summary>Returns the summaries of the stored reports, newest first.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key)]
    [Alias("List")]
    Task<IReadOnlyList<ReportSummary>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Stores a report whose file is in the artifact store; durable when this returns.</summary>
    /// <param name="report">The report.</param>
    /// <param name="replace">True to replace a stored report of the same kind (short or full); false to keep the stored report.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NotFoundException">The version was deleted.</exception>
    [Alias("Store")]
    Task StoreAsync(ReportSummary report, bool replace, CancellationToken cancellationToken);

    /// <summary>Deletes the reports; repeating the call has no effect.</summary>
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);
}
