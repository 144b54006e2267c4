using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Console.Datasets;

/// <summary>The pages of datasets.</summary>
internal static class DatasetPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/datasets", context => Page.WriteAsync<DatasetList>(context))
            .FiltersByProject();

        var one = pages.MapGroup("/datasets/{name}").On(ResourceKind.Dataset, "name");
        one.MapGet("", context =>
            Page.WriteAsync<DatasetColumns>(context, hasEmbeddedImages: true)
        );
        one.MapGet("/column", context => Page.WriteAsync<ColumnView>(context));
        one.MapGet("/rows", context =>
            Page.WriteAsync<RowBrowser>(context, hasEmbeddedImages: true)
        );
        one.MapGet("/versions", context => Page.WriteAsync<DatasetVersions>(context));
        one.MapGet("/compare", context => Page.WriteAsync<VersionComparison>(context));
        one.MapGet("/validation", context => Page.WriteAsync<ValidationView>(context));
        one.MapGet("/verdict", context => Page.WriteAsync<ChangeVerdict>(context))
            .Needs(OperationAccess.BlockDatasetVersion);
        one.MapPost("/verdict", ChangeVerdictAsync)
            .Needs(OperationAccess.BlockDatasetVersion)
            .Audited("dataset.judge", "dataset", "name");
        ImportPages.Map(pages, one);
    }

    // The response is a page instead of a redirect, because it reports what happened to the rows. Repeating the request changes no rows.
    private static async Task ChangeVerdictAsync(
        string name,
        VersionBlocking blocking,
        HttpContext context
    )
    {
        var form = await ConsoleForm.ReadAsync(context);
        var request = new VerdictRequest
        {
            IsBlocked = QueryReading.Flag("block", $"{form["block"]}"),
            Reason = $"{form["reason"]}",
        };
        var version = $"{form["version"]}";
        var dataset = await ExpectationEndpoints.ApplyVerdictAsync(
            name,
            version,
            request,
            blocking,
            context
        );
        await Page.WriteAsync<VerdictChanged>(
            context,
            new()
            {
                [nameof(VerdictChanged.Dataset)] = dataset,
                [nameof(VerdictChanged.Title)] =
                    $"{name}@{version} is {(request.IsBlocked ? "blocked" : "unblocked")}",
            }
        );
    }
}
