using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Features;

internal static class FeaturePages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/features", context => Page.WriteAsync<FeatureList>(context))
            .FiltersByProject();
        pages
            .MapGet("/features/{view}", (string view, HttpContext context) =>
                Page.WriteAsync<FeatureView>(context, new() { ["Name"] = view })
            )
            .On(ResourceKind.FeatureView, "view");
    }
}
