using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Console.Experiments;

/// <summary>The pages of experiments.</summary>
internal static class ExperimentPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        var experiments = pages
            .MapGroup("/experiments")
            .Needs(Permission.Read, ModelScope.All)
            .FiltersByProject();
        experiments.MapGet("/", context => Page.WriteAsync<ExperimentList>(context));
        experiments.MapGet("/runs", context => Page.WriteAsync<ExperimentRuns>(context));

        // The API's own route does not accept the console's session cookie.
        experiments.MapGet("/runs.csv", (Delegate)ExperimentEndpoints.DownloadAsync);
    }
}
