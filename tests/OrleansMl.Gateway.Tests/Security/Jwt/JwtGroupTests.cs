using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using OrleansMl.Gateway.Security.Jwt;
using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Security.Jwt;

/// <summary>How the values of a role claim become roles.</summary>
public sealed class JwtGroupTests(GatewayCluster cluster)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("groups", """["finance admin"]""", null, false)]
    [InlineData("groups", "\"finance admin\"", null, false)]
    [InlineData("roles", "\"finance admin\"", null, false)]
    [InlineData("roles", "\"finance admin\"", true, true)]
    [InlineData("roles", """["finance admin"]""", true, false)]
    [InlineData("groups", """["finance", "admin"]""", null, true)]
    [InlineData("scope", "\"openid admin\"", null, true)]
    [InlineData("scp", """["openid admin"]""", null, false)]
    public async Task Only_a_scope_is_split_at_spaces(
        string claim,
        string value,
        bool? split,
        bool isAllowed
    )
    {
        var (status, _) = await ListModelsAsync(
            options => (options.RoleClaim, options.SplitRoleClaim) = (claim, split),
            (claim, JsonSerializer.Deserialize<JsonElement>(value))
        );

        Assert.Equal(isAllowed ? HttpStatusCode.OK : HttpStatusCode.Forbidden, status);
    }

    [Theory]
    [InlineData("""["ML Team"]""", HttpStatusCode.OK)]
    [InlineData("\"ML Team\"", HttpStatusCode.OK)]
    [InlineData("""["former ops"]""", HttpStatusCode.Forbidden)]
    public async Task A_group_is_mapped_by_its_whole_name(string groups, HttpStatusCode expected)
    {
        var (status, _) = await ListModelsAsync(
            options =>
            {
                options.RoleClaim = "groups";
                (options.Roles["ML Team"], options.Roles["ops"]) = ("reader trainer", "admin");
            },
            ("groups", JsonSerializer.Deserialize<JsonElement>(groups))
        );

        Assert.Equal(expected, status);
    }

    [Theory]
    [InlineData("_claim_names", """{"groups":"src1"}""")]
    [InlineData("hasgroups", "true")]
    public async Task A_token_whose_groups_were_omitted_is_denied_with_the_reason(
        string claim,
        string value
    )
    {
        var overage = (claim, (object)JsonSerializer.Deserialize<JsonElement>(value));

        var (status, body) = await ListModelsAsync(
            options => options.RoleClaim = "groups",
            overage
        );
        var (withAppRole, _) = await ListModelsAsync(
            _ => { },
            overage,
            ("roles", new[] { "reader" })
        );

        Assert.Equal((HttpStatusCode.Forbidden, HttpStatusCode.OK), (status, withAppRole));
        Assert.Contains("more than 200 groups", body, StringComparison.Ordinal);
    }

    private async Task<(HttpStatusCode Status, string Body)> ListModelsAsync(
        Action<JwtIssuerOptions> configure,
        params (string Name, object Value)[] claims
    )
    {
        await using var issuer = await TestIssuer.StartAsync();
        issuer.AddEc("e1");
        var options = new JwtIssuerOptions { Authority = issuer.Url, Audiences = ["oml"] };
        configure(options);
        await using var gateway = await TestGateway.StartAsync(cluster, secure: security =>
            security.Jwt.Issuers["corp"] = options
        );

        using var request = new HttpRequestMessage(HttpMethod.Get, "/api/v1/models");
        request.Headers.Authorization = new AuthenticationHeaderValue(
            "Bearer",
            issuer.Sign("e1", issuer.Claims(claims))
        );
        using var response = await gateway.Http.SendAsync(request, Token);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }
}
