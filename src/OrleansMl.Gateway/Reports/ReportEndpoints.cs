using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Models;
using OrleansMl.Core.Reports.Rendering;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Reports;

namespace OrleansMl.Gateway.Reports;

/// <summary>Read and compare the stored reports of model versions. A task of the kind <c>report</c> computes one.</summary>
internal static class ReportEndpoints
{
    private const string FullHelp =
        "Pass true for the full report or false for the short report. Default: whichever was computed last.";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var version = routes
            .MapGroup("/api/v1/models/{model}/versions/{reference}")
            .InArea("Models")
            .Needs(OperationAccess.ReadReport);
        version
            .MapGet("/report", ReadAsync)
            .WithSummary(
                "Show a version's report; also requires read access to the report's dataset"
            )
            .TakesQuery("full", FullHelp, JsonSchemaType.Boolean);
        version
            .MapGet("/report.html", DownloadAsync)
            .WithSummary("Download a version's report as one self-contained HTML file with plots")
            .TakesQuery("full", FullHelp, JsonSchemaType.Boolean)
            .Produces<Stream>(StatusCodes.Status200OK, "text/html");
        version
            .MapGet("/report/comparison/{against}", CompareAsync)
            .WithSummary("Compare a version's report with that of another version of the model")
            .TakesQuery("full", FullHelp, JsonSchemaType.Boolean);
    }

    /// <summary>Responds with the report as an HTML file. The console offers the same download.</summary>
    public static async Task<IResult> DownloadAsync(
        string model,
        string reference,
        ModelReports reports,
        HttpContext context
    )
    {
        var report = await ReadAsync(model, reference, reports, context);

        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = ReportHtml.Policy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        return Results.File(
            Encoding.UTF8.GetBytes(ReportHtml.Render(report)),
            "text/html; charset=utf-8",
            $"{report.Model.Name}-{report.Model.Version}-report.html"
        );
    }

    private static async Task<ModelReport> ReadAsync(
        string model,
        string reference,
        ModelReports reports,
        HttpContext context
    )
    {
        bool? full = context.Request.Query.ContainsKey("full")
            ? QueryReading.Flag(context.Request, "full")
            : null;
        var id = await ResolveAsync(model, reference, context);
        var summary = await reports.FindAsync(id, full, context.RequestAborted)
            ?? throw new NotFoundException(
                $"{id} has no {(full == true ? "full " : "")}report yet. To compute it, run 'oml model report {id}{(full == true ? " --full" : "")}' or submit a task of the kind 'report'."
            );

        await ReportAccess.RequireReadAsync(context, summary);
        return await reports.ReadAsync(summary, context.RequestAborted);
    }

    private static async Task<ReportComparison> CompareAsync(
        string model,
        string reference,
        string against,
        ModelReports reports,
        HttpContext context
    ) =>
        ReportComparison.Of(
            await ReadAsync(model, reference, reports, context),
            await ReadAsync(model, against, reports, context)
        );

    private static async Task<ModelVersionId> ResolveAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var snapshot = await context
            .Grain<IModelGrain>(QueryReading.Name(model, "model"))
            .GetAsync(context.RequestAborted)
            ?? throw new NotFoundException($"Model '{model}' was not found.");
        var version = VersionReferences.NumberOf(snapshot, reference);
        return snapshot.IsServable(version)
            ? new ModelVersionId(model, version)
            : throw new NotFoundException(snapshot.ExplainNotServable(version));
    }
}
