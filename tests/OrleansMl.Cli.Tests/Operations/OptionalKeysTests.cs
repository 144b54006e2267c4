using System.Net;
using System.Text;
using OrleansMl.Cli.Operations;
using OrleansMl.Client;

namespace OrleansMl.Cli.Tests.Operations;

public sealed class OptionalKeysTests
{
    private const string Fields = """
        "id":"4f7k2m9x","name":"ci","roles":["reader"],"models":["*"],"createdAt":"2020-01-01T00:00:00Z"
        """;

    [Theory]
    [InlineData(200, "[{" + Fields + "}]", true)]
    [InlineData(200, "[{" + Fields + ",\"revokedAt\":\"2020-01-02T00:00:00Z\"}]", false)]
    [InlineData(200, "[]", false)]
    [InlineData(401, """{"error":"An API key is required.","code":"unauthorized"}""", false)]
    public async Task Keys_are_optional_if_a_caller_without_one_can_list_a_valid_key(
        int status,
        string body,
        bool expected
    )
    {
        using var silo = new FixedResponse((HttpStatusCode)status, body);
        var options = new OrleansMlClientOptions { ApiKey = "secret", MessageHandler = silo };

        var found = await OptionalKeys.AreStoredAsync(
            options,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(expected, found);
        Assert.False(silo.ReceivedKey);
    }

    private sealed class FixedResponse(HttpStatusCode status, string body) : HttpMessageHandler
    {
        public bool ReceivedKey { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            ReceivedKey |= request.Headers.Authorization is not null;
            return Task.FromResult(
                new HttpResponseMessage(status)
                {
                    RequestMessage = request,
                    Content = new StringContent(body, Encoding.UTF8, "application/json"),
                }
            );
        }
    }
}
