using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Models;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Reports;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Reports;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Reports;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Reports;

/// <summary>The pages of model reports.</summary>
internal static class ReportPages
{
    private const string Route = "/models/{model}/versions/{version:int}/report";

    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet(Route, (string model, int version, HttpContext context) =>
                Page.WriteAsync<ReportView>(
                    context,
                    new()
                    {
                        [nameof(ReportView.Model)] = model,
                        [nameof(ReportView.Version)] = version,
                    },
                    hasEmbeddedImages: true
                )
            )
            .Needs(OperationAccess.ReadReport);
        pages
            .MapGet(
                "/models/{model}/versions/{reference}/report.html",
                // ASP.NET Core's route analyzer crashes on a method group from another assembly.
                (string model, string reference, ModelReports reports, HttpContext context) =>
                    ReportEndpoints.DownloadAsync(model, reference, reports, context)
            )
            .Needs(OperationAccess.ReadReport);
        pages
            .MapPost(Route, ComputeAsync)
            .Needs(OperationAccess.SubmitTask)
            .ChecksProject()
            .Audited("work.submit", "work");
    }

    private static async Task ComputeAsync(
        string model,
        int version,
        ModelReader models,
        ModelReports reports,
        IEnumerable<WorkKind> kinds,
        HttpContext context
    )
    {
        var form = await ConsoleForm.ReadAsync(context);
        Caller.Require(context, OperationAccess.SubmitTask.Any, ResourceKind.Model, model);
        var page = form["run"] is [{ } run]
            ? $"runs/{QueryReading.Name(run, "training run")}"
            : $"models/{model}/versions/{version}/report";
        var id = (
            await models.FindVersionAsync(
                Caller.Of(context),
                model,
                version,
                context.RequestAborted
            )
        ).Id;

        // The new report keeps the rows and the groups of the one that the viewer sees.
        var stored = await reports.FindAsync(id, full: null, context.RequestAborted);
        var spec = new WorkSpec
        {
            Kind = ReportDocument.Kind,
            Document = ReportRequests.Repeat(
                id,
                stored,
                dataset: null,
                full: form["length"] == "full"
            ),
            SubmittedBy = Caller.Name(context),
        };
        var task = await Submissions.AuthorizeAsync(
            context,
            QueryReading.Name($"{spec.Kind}-{form["commandId"]}", "work"),
            WorkKind.Find(kinds, spec.Kind, fromOutside: true).GetUses(spec.Document, [])
        );

        await context.Grain<IWorkGrain>(task).SubmitAsync(spec, context.RequestAborted);
        AuditTrail.AddDetail(context, $"kind {spec.Kind}, from the console", $"work/{task}");
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/{page}?task={task}");
    }
}
