using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Experiments;

/// <summary>The pages of experiments.</summary>
internal static class ExperimentPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        var lists = pages
            .MapGroup("/experiments")
            .Needs(OperationAccess.ReadExperiments)
            .FiltersByProject();
        lists.MapGet("/", context => Page.WriteAsync<ExperimentRuns>(context));
        lists.MapGet("/runs", context => Page.WriteAsync<ExperimentRuns>(context));
        lists.MapGet("/compare", context => Page.WriteAsync<ComparisonPage>(context));

        lists.MapGet("/by-id/{id}", OpenExperimentAsync);

        // The API's own routes do not accept the console's session cookie.
        lists.MapGet("/runs.csv", DownloadRunsAsync);

        var run = pages
            .MapGroup("/experiments/runs/{id}")
            .Needs(OperationAccess.ReadExperiments)
            .ChecksProject();
        run.MapGet("/", (string id, HttpContext context) =>
            Page.WriteAsync<TrackedRunPage>(context, new() { [nameof(TrackedRunPage.Id)] = id })
        );
        run.MapGet("/file", DownloadFileAsync);
    }

    private static async Task OpenExperimentAsync(string id, HttpContext context)
    {
        var experiment = await new TrackingScope(context).ExperimentAsync(id);
        Page.SeeOther(
            context,
            $"{ConsoleEndpoints.Root}/{RunDisplay.ExperimentHref(experiment.Name)}"
        );
    }

    private static async Task DownloadRunsAsync(HttpContext context)
    {
        var csv = await ExperimentEndpoints.SendCsvAsync(
            RunFilter.ReaderOf(context),
            RunFilter.Read(context.Request).ToQuery(),
            context.RequestAborted
        );
        await csv.ExecuteAsync(context);
    }

    private static async Task<IResult> DownloadFileAsync(string id, HttpContext context)
    {
        var reader = await TrackedRunReader.OpenAsync(context, id);
        return await reader.SendFileAsync(
            context.Request.Query["model"],
            context.Request.Query["path"].ToString()
        );
    }
}
