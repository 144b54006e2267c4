using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Gateway.Tests.Operations;

public sealed class DeferredRoutesTests(GatewayCluster cluster)
{
    [Fact]
    public async Task Concurrent_first_requests_map_the_routes_once_and_all_succeed()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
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

    private static async Task<HttpStatusCode> StatusOfAsync(TestGateway gateway, string path)
    {
        using var response = await gateway.Http.GetAsync(
            new Uri(path, UriKind.Relative),
            TestContext.Current.CancellationToken
        );
        return response.StatusCode;
    }
}
