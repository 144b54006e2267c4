using Microsoft.AspNetCore.Http;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Client.Tests.Serving;

public sealed class LongRetryAfterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_silo_that_is_unavailable_for_longer_than_the_timeout_is_skipped()
    {
        await using var lacking = await FakeGateway.StartAsync();
        lacking.On("GET", "/api/v1/models/m", RejectAsync);
        lacking.On("POST", "/v2/models/m/infer", RejectAsync);
        await using var serving = await InferenceProtocol.ScoringAsync(1);
        serving.OnJson(
            "GET",
            "/api/v1/models/m",
            new ModelSnapshot
            {
                Name = "m",
                LatestVersion = 3,
                Aliases = new Dictionary<string, int>(),
            }
        );

        // The clock stands still, so any wait would never end.
        var options = new OrleansMlClientOptions
        {
            Endpoints = [lacking.Address, serving.Address],
            TimeProvider = new ManualClock(),
        };
        using var client = new OrleansMlClient(options);
        using var inference = InferenceClient.OverHttp(options);

        Assert.Equal(3, (await client.Models.GetAsync("m", Token)).LatestVersion);
        // Predictions are sent round-robin, so one of two starts at the unavailable silo.
        for (var i = 0; i < 2; i++)
            await inference.InferAsync("m", InferenceProtocol.Request(), null, Token);
    }

    private static Task RejectAsync(HttpContext context, int _)
    {
        context.Response.Headers.RetryAfter = "120";
        return FakeGateway.Error(context, 503, "unavailable", "the model's file is missing");
    }
}
