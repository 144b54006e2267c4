using OrleansMl.Gateway.Tests.Operations;

namespace OrleansMl.Gateway.Tests.Federated;

public sealed class DeviceOriginTests(GatewayCluster cluster)
{
    private const string App = "https://app.example.org";
    private const string CheckIn = "/fl/v1/check-in";
    private const string Allowed = "Access-Control-Allow-Origin";

    [Fact]
    public async Task A_preflight_allows_a_configured_origin_to_use_the_protocol()
    {
        await using var world = await StartAsync(App);
        using var ask = Ask(HttpMethod.Options, CheckIn, App);
        ask.Headers.Add("Access-Control-Request-Method", "PUT");
        ask.Headers.Add("Access-Control-Request-Headers", "authorization,content-range");

        using var answer = await SendAsync(world, ask);

        Assert.Equal(204, (int)answer.StatusCode);
        Assert.Equal(App, Header(answer, Allowed));
        Assert.Contains(
            "PUT",
            Header(answer, "Access-Control-Allow-Methods"),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "Content-Range",
            Header(answer, "Access-Control-Allow-Headers"),
            StringComparison.Ordinal
        );
        Assert.Null(Header(answer, "Access-Control-Allow-Credentials"));
    }

    [Fact]
    public async Task The_page_can_read_rejections_and_Retry_After()
    {
        await using var world = await StartAsync(App);
        using var ask = Ask(HttpMethod.Post, CheckIn, App);

        using var answer = await SendAsync(world, ask);

        Assert.Equal(401, (int)answer.StatusCode);
        Assert.Equal(App, Header(answer, Allowed));
        var readable = Header(answer, "Access-Control-Expose-Headers");
        Assert.Contains("Retry-After", readable, StringComparison.Ordinal);
        Assert.Contains("OML-Received", readable, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(App, "https://other.example.org", CheckIn)]
    [InlineData(App, App, "/api/v1/federated/jobs")]
    [InlineData(null, App, CheckIn)]
    public async Task Other_pages_other_routes_and_a_silo_without_the_option_allow_nothing(
        string? named,
        string origin,
        string path
    )
    {
        await using var world = await StartAsync(named);
        using var ask = Ask(HttpMethod.Post, path, origin);

        using var answer = await SendAsync(world, ask);

        Assert.Null(Header(answer, Allowed));
    }

    private Task<DeviceGateway> StartAsync(string? origin) =>
        DeviceGateway.StartAsync(cluster, options =>
            options.Origins = origin is null ? [] : [origin]
        );

    private static HttpRequestMessage Ask(HttpMethod method, string path, string origin)
    {
        var ask = new HttpRequestMessage(method, path);
        ask.Headers.Add("Origin", origin);
        return ask;
    }

    private static Task<HttpResponseMessage> SendAsync(
        DeviceGateway world,
        HttpRequestMessage ask
    ) => world.Gateway.Http.SendAsync(ask, TestContext.Current.CancellationToken);

    private static string? Header(HttpResponseMessage answer, string name) =>
        answer.Headers.TryGetValues(name, out var values) ? string.Join(',', values) : null;
}
