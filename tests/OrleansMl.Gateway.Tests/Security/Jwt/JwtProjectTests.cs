using System.Net;
using System.Net.Http.Headers;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security.Jwt;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Security.Jwt;

/// <summary>An identity provider's groups with roles in projects, over HTTP.</summary>
public sealed class JwtProjectTests(GatewayCluster cluster)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_group_has_its_mapped_roles_in_each_project_and_no_others()
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        var options = new JwtIssuerOptions { Authority = issuer.Url, Audiences = ["oml"] };
        options.Roles["shop-team"] = "shop:operator ads:reader";
        var projects = new ProjectTable([
            new ProjectSnapshot { Name = "shop" },
            new ProjectSnapshot { Name = "ads" },
        ]);
        await using var gateway = await TestGateway.StartAsync(
            cluster,
            secure: security => security.Jwt.Issuers["corp"] = options,
            adjust: services => services.AddSingleton<IProjects>(projects)
        );

        Assert.True(await IsAllowedAsync("shop-team", HttpMethod.Delete, "shop.missing"));
        Assert.True(await IsAllowedAsync("shop-team", HttpMethod.Get, "ads.missing"));
        Assert.False(await IsAllowedAsync("shop-team", HttpMethod.Delete, "ads.missing"));
        Assert.False(await IsAllowedAsync("shop-team", HttpMethod.Get, "missing"));

        // With a mapping, a group whose name looks like a role grants nothing.
        Assert.False(await IsAllowedAsync("shop:admin", HttpMethod.Get, "shop.missing"));

        async Task<bool> IsAllowedAsync(string group, HttpMethod method, string dataset)
        {
            using var request = new HttpRequestMessage(method, $"/api/v1/datasets/{dataset}");
            request.Headers.Authorization = new AuthenticationHeaderValue(
                "Bearer",
                issuer.Sign("e1", issuer.Claims(("roles", group)))
            );
            using var response = await gateway.Http.SendAsync(request, Token);
            Assert.NotEqual(HttpStatusCode.Unauthorized, response.StatusCode);
            return response.StatusCode != HttpStatusCode.Forbidden;
        }
    }
}
