using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Gateway.Tests.Operations;

public sealed class DeferredRoutesTests(GatewayCluster cluster)
{
    [Fact]
    public async Task Concurrent_first_requests_map_the_routes_once_and_all_succeed()
    {
        await using var gateway = await StartUnsharedAsync();
        var mappings = 0;
        gateway
            .Services.GetRequiredService<DeferredRoutes>()
            .Add(
                request => request.Path == "/later",
                routes =>
                {
                    Interlocked.Increment(ref mappings);
                    routes.MapGet("/later", _ => Task.CompletedTask).IsOpen();
                }
            );
        Assert.Equal(HttpStatusCode.OK, await StatusOfAsync(gateway, "/v2"));
        Assert.Equal(0, mappings);

        string[] paths = ["/later", "/v2", "/docs/"];
        var statuses = await Task.WhenAll(
            Enumerable.Range(0, 48).Select(i => StatusOfAsync(gateway, paths[i % paths.Length]))
        );

        Assert.All(statuses, status => Assert.Equal(HttpStatusCode.OK, status));
        Assert.Equal(1, mappings);
    }

    [Fact]
    public async Task Any_mlflow_route_can_be_the_first_one_requested()
    {
        await using var gateway = await StartUnsharedAsync();
        var routes = gateway.Services.GetRequiredService<DeferredRoutes>();
        Assert.Empty(routes.Endpoints);

        await StatusOfAsync(gateway, "/ajax-api/2.0/mlflow/experiments/get");

        Assert.NotEmpty(routes.Endpoints);
        Assert.All(routes.Endpoints.Cast<RouteEndpoint>(), route =>
        {
            var request = new DefaultHttpContext().Request;
            request.Path = route.RoutePattern.RawText;
            Assert.True(MlflowEndpoints.IsForMlflow(request));
        });
    }

    // A gateway without options is reused by other tests, with the routes that have been mapped.
    private Task<TestGateway> StartUnsharedAsync() => TestGateway.StartAsync(cluster, _ => { });

    private static async Task<HttpStatusCode> StatusOfAsync(TestGateway gateway, string path)
    {
        using var response = await gateway.Http.GetAsync(
            new Uri(path, UriKind.Relative),
            TestContext.Current.CancellationToken
        );
        return response.StatusCode;
    }
}
