using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>Tests the middleware that runs before routing.</summary>
public sealed class FrontTests(GatewayCluster cluster)
{
    [Fact]
    public async Task A_JSON_body_without_a_content_type_is_accepted_from_curl_but_not_from_a_page()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);

        // The request gets as far as the model lookup.
        await gateway.RejectedAsync(HttpMethod.Post, Infer, Form(), 404, "not_found");
        await gateway.RejectedAsync(
            HttpMethod.Post,
            "/api/v1/models/none/predict",
            Form(),
            404,
            "not_found"
        );
        foreach (
            var (header, value) in new[]
            {
                ("Origin", "http://localhost:3000"),
                ("Sec-Fetch-Site", "cross-site"),
            }
        )
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, Infer) { Content = Form() };
            request.Headers.Add(header, value);
            using var answer = await gateway.Http.SendAsync(
                request,
                TestContext.Current.CancellationToken
            );
            Assert.Equal(HttpStatusCode.UnsupportedMediaType, answer.StatusCode);
        }
    }

    [Theory]
    [InlineData("", "/team/ml", "")]
    [InlineData("/team/ml", null, "")]
    [InlineData("/team/ml", null, "/team/ml")]
    public async Task Behind_a_proxy_URLs_begin_with_its_path_prefix(
        string option,
        string? header,
        string sent
    )
    {
        await using var gateway = await TestGateway.StartAsync(cluster, options =>
            options.PathBase = option
        );

        Assert.EndsWith(
            "/team/ml",
            await ServerAsync(gateway, sent, header),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("//elsewhere.example")]
    [InlineData("https://elsewhere.example")]
    [InlineData("/a/../b")]
    [InlineData("/\"><script>")]
    public async Task A_prefix_header_that_is_not_a_path_is_ignored(string header)
    {
        await using var gateway = await TestGateway.StartAsync(cluster);

        Assert.Equal(
            gateway.Http.BaseAddress!.AbsoluteUri.TrimEnd('/'),
            await ServerAsync(gateway, "", header)
        );
    }

    private const string Infer = "/v2/models/none/infer";

    private static async Task<string> ServerAsync(TestGateway gateway, string path, string? header)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{path}/openapi/v1.json");
        if (header is not null)
            request.Headers.TryAddWithoutValidation("X-Forwarded-Prefix", header);
        using var answer = await gateway.Http.SendAsync(
            request,
            TestContext.Current.CancellationToken
        );
        var document = JsonNode.Parse(
            await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)
        )!;
        return document["servers"]![0]!["url"]!.GetValue<string>().TrimEnd('/');
    }

    private static StringContent Form() =>
        new("""{"inputs":[],"instances":[]}""", Encoding.UTF8, "application/x-www-form-urlencoded");
}
