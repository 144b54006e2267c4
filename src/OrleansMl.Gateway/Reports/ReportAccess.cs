using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Gateway.Reports;

/// <summary>Decides who may read a report, beyond the permission to read its model.</summary>
internal static class ReportAccess
{
    /// <summary>A report shows rows, so reading it requires the permission to read its dataset.</summary>
    /// <exception cref="Operations.RequestException">The caller may not: 403.</exception>
    public static Task RequireReadAsync(HttpContext context, ReportSummary report)
    {
        if (report.Dataset is { } dataset)
            Caller.Require(context, Permission.Read, ResourceKind.Dataset, dataset.Name);
        if (report.TrainingDataset is { } training)
            Caller.Require(context, Permission.Read, ResourceKind.Dataset, training.Name);
        return Task.CompletedTask;
    }
}
