using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Lineage;

internal static class LineagePages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/lineage/{kind}/{name}", (string kind, string name, HttpContext context) =>
                Page.WriteAsync<LineageView>(context, new() { ["Thing"] = $"{kind}/{name}" })
            )
            .Needs(OperationAccess.ReadLineage)
            .ChecksProject();
        // The API does not accept the console's session cookie.
        // A lambda, because ASP.NET Core's route analyzer crashes on a method group from another assembly.
        pages
            .MapGet(
                "/datasets/{name}/versions/{version}/export",
                (string name, string version, HttpContext context) =>
                    DatasetDownloads.SendAsync(name, version, context)
            )
            .On(ResourceKind.Dataset, "name");
    }
}
