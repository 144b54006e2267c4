using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Reports;

/// <summary>Decides who may read a report, beyond the permission to read its model.</summary>
internal static class ReportAccess
{
    /// <summary>A report shows rows, so reading it requires the permission to read its dataset.</summary>
    /// <exception cref="Operations.RequestException">The caller may not: 403.</exception>
    public static async Task RequireReadAsync(HttpContext context, ReportSummary report)
    {
        if (report.IsFromBundle)
            Caller.Require(
                context,
                Permission.Read,
                ResourceKind.Model,
                report.Model.Name,
                ownerOnly: true
            );

        foreach (
            var id in new[] { report.Dataset, report.TrainingDataset }.OfType<DatasetVersionId>()
        )
        {
            await DataAccess.RequireDatasetAsync(context, id.Name);

            // A report outlives its task, so its dataset may have become private since.
            var dataset = await context
                .Grain<IDatasetGrain>(id.Name)
                .DescribeVersionAsync(id.Version, context.RequestAborted);
            if (dataset?.Policy is not null)
                throw new AccessRefusedException(
                    $"The report on {report.Model} cannot be shown: it contains rows of dataset '{id.Name}', which is now private. Compute a report on another dataset."
                );
        }
    }
}
