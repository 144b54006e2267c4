using System.Net;
using System.Net.Http.Headers;
using OrleansMl.Client;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Operations;

public sealed class MetricsAccessTests
{
    private const string Root = "correct horse battery staple";

    [Theory]
    [InlineData("*", HttpStatusCode.OK)]
    [InlineData("shop-*", HttpStatusCode.Forbidden)]
    public async Task Metrics_name_every_model_and_therefore_need_a_key_for_all_models(
        string models,
        HttpStatusCode expected
    )
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var silo = await InProcessSilo.StartAsync(
            ["--Security:ApiKeys", $"root:{ApiKeyText.Digest(Root)}"],
            cancellationToken,
            []
        );
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions { Endpoints = [silo.Http], ApiKey = Root }
        );
        var key = await client.Keys.CreateAsync(
            new ApiKeyRequest
            {
                Name = "scraper",
                Roles = [AccessRole.Reader],
                Models = [models],
            },
            cancellationToken
        );
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Bearer",
            key.Secret
        );

        using var answer = await http.GetAsync(new Uri(silo.Http, "metrics"), cancellationToken);

        Assert.Equal(expected, answer.StatusCode);
        var metrics = await answer.Content.ReadAsStringAsync(cancellationToken);
        Assert.DoesNotContain("http_server_active_requests", metrics);
    }
}
