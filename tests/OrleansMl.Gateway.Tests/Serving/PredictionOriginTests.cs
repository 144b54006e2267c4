using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Tests.Operations;
using OrleansMl.Gateway.Tests.Serving.Grpc;

namespace OrleansMl.Gateway.Tests.Serving;

public sealed class PredictionOriginTests(GatewayCluster cluster)
{
    private const string App = "https://app.example.org";
    private const string Key = "a-key-that-a-page-shows";
    private const string Allowed = "Access-Control-Allow-Origin";

    [Theory]
    [InlineData("/v2/models/paged/infer")]
    [InlineData("/api/v1/models/paged/predict")]
    [InlineData("/api/v1/models/paged/versions/1/predict")]
    [InlineData("/api/v1/models/paged/feedback")]
    public async Task A_preflight_succeeds_before_the_browser_sends_a_key(string path)
    {
        await using var gateway = await StartAsync(App);
        using var ask = Ask(HttpMethod.Options, path, App);
        ask.Headers.Add("Access-Control-Request-Method", "POST");
        ask.Headers.Add("Access-Control-Request-Headers", "content-type,x-api-key");

        using var answer = await SendAsync(gateway, ask);

        Assert.Equal((204, App), ((int)answer.StatusCode, Header(answer, Allowed)));
        Assert.Contains("X-Api-Key", Header(answer, "Access-Control-Allow-Headers"));
        Assert.Null(Header(answer, "Access-Control-Allow-Credentials"));
    }

    [Fact]
    public async Task A_page_can_read_responses_rejections_and_Retry_After()
    {
        await using var gateway = await StartAsync(App);
        GrpcWorld.AddEcho(cluster, "paged", "FP32");
        foreach (var (key, status) in new[] { (Key, 200), ("another", 401) })
        {
            using var ask = Ask(HttpMethod.Post, "/api/v1/models/paged/predict", App);
            ask.Headers.Add("X-Api-Key", key);
            ask.Content = TestGateway.Json("""{"instances":[{"x":1}]}""");

            using var answer = await SendAsync(gateway, ask);

            Assert.Equal((status, App), ((int)answer.StatusCode, Header(answer, Allowed)));
            Assert.Contains("Retry-After", Header(answer, "Access-Control-Expose-Headers"));
        }
    }

    [Theory]
    [InlineData(null, App, "/v2/models/paged/infer")]
    [InlineData(App, "https://other.example.org", "/v2/models/paged/infer")]
    [InlineData("*", App, "/v2/repository/models/paged/unload")]
    [InlineData("*", App, "/api/v1/models/paged/serving")]
    [InlineData("*", App, "/api/v1/models/predict")]
    [InlineData("*", App, "/api/v1/keys")]
    [InlineData("*", App, "/console")]
    public async Task Other_origins_and_non_prediction_routes_stay_closed(
        string? named,
        string origin,
        string path
    )
    {
        await using var gateway = await StartAsync(named);
        using var ask = Ask(HttpMethod.Options, path, origin);
        ask.Headers.Add("Access-Control-Request-Method", "POST");

        using var answer = await SendAsync(gateway, ask);

        Assert.Null(Header(answer, Allowed));
    }

    [Theory]
    [InlineData("app.example.org")]
    [InlineData("https://app.example.org/")]
    [InlineData("https://*.example.org/page")]
    public void An_invalid_origin_fails_at_startup(string origin)
    {
        var result = new OptionsCheck<GatewayOptions>($"{GatewayOptions.Section}:").Validate(
            null,
            new GatewayOptions { Origins = [origin] }
        );

        Assert.Contains("Gateway:Origins", result.FailureMessage, StringComparison.Ordinal);
        Assert.Contains($"'{origin}'", result.FailureMessage, StringComparison.Ordinal);
    }

    private Task<TestGateway> StartAsync(string? origin) =>
        TestGateway.StartAsync(
            cluster,
            options => options.Origins = origin is null ? [] : [origin],
            security => security.ApiKeys = [$"page:{ApiKeyText.Digest(Key)}"]
        );

    private static HttpRequestMessage Ask(HttpMethod method, string path, string origin)
    {
        var ask = new HttpRequestMessage(method, path);
        ask.Headers.Add("Origin", origin);
        return ask;
    }

    private static Task<HttpResponseMessage> SendAsync(
        TestGateway gateway,
        HttpRequestMessage ask
    ) => gateway.Http.SendAsync(ask, TestContext.Current.CancellationToken);

    private static string? Header(HttpResponseMessage answer, string name) =>
        answer.Headers.TryGetValues(name, out var values) ? string.Join(',', values) : null;
}
