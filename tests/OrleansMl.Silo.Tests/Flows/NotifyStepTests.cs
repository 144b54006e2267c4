using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Services.Flows;

namespace OrleansMl.Silo.Tests.Flows;

/// <summary>
/// Webhook notifications and their receiver. Follows "HTTP Semantics" (https://www.rfc-editor.org/rfc/rfc9110#name-status-codes): 503 is
/// retryable, 400 is a permanent rejection.
/// </summary>
public sealed class NotifyStepTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_notification_is_signed_retried_until_it_is_accepted_and_sent_nowhere_else()
    {
        List<(string Key, string Signature, string Body)> got = [];
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var receiver = builder.Build();
        receiver.Urls.Add("http://127.0.0.1:0");
        receiver.MapPost("/hooks/{what}", async (string what, HttpContext context) =>
        {
            using var reader = new StreamReader(context.Request.Body);
            got.Add(
                (
                    $"{context.Request.Headers["Idempotency-Key"]}",
                    $"{context.Request.Headers["X-Signature"]}",
                    await reader.ReadToEndAsync(context.RequestAborted)
                )
            );
            return Results.StatusCode(
                what == "no" ? 400
                : got.Count == 1 ? 503
                : 200
            );
        });
        await receiver.StartAsync(Cancel);
        var url = receiver.Urls.Single();
        using var step = new NotifyStep(
            Options.Create(
                new FlowOptions
                {
                    NotifyUrls = [$"{url}/hooks/"],
                    NotifySecret = "pepper",
                    Projects =
                    {
                        ["shop"] = new()
                        {
                            NotifyUrls = [$"{url}/hooks/shop"],
                            NotifySecret = "salt",
                        },
                    },
                }
            ),
            new ProjectTable([new ProjectSnapshot { Name = "shop" }]),
            TimeProvider.System
        );

        var told = await TellAsync("hooks/yes");
        var rejected = await Assert.ThrowsAsync<InvalidInputException>(() => TellAsync("hooks/no"));
        var elsewhere = await Assert.ThrowsAsync<InvalidInputException>(() =>
            TellAsync("hooks/../other")
        );

        Assert.Equal(2, told.Value.GetProperty("tries").GetInt32());
        Assert.Equal(3, got.Count);
        Assert.Equal(got[0], got[1]);
        Assert.Equal(("run-1.tell", """{"text":"late \u0026 wrong"}"""), (got[0].Key, got[0].Body));
        var expected = HMACSHA256.HashData("pepper"u8, Encoding.UTF8.GetBytes(got[0].Body));
        Assert.Equal($"sha256={Convert.ToHexStringLower(expected)}", got[0].Signature);
        Assert.Contains("returned status 400", rejected.Message, StringComparison.Ordinal);
        Assert.Contains("NotifyUrls", elsewhere.Message, StringComparison.Ordinal);

        // A project has its own receivers and secret.
        var foreign = await Assert.ThrowsAsync<InvalidInputException>(() =>
            TellAsync("hooks/yes", "shop.run-1.tell")
        );
        await TellAsync("hooks/shop", "shop.run-1.tell");

        Assert.Contains("Projects:shop:NotifyUrls", foreign.Message, StringComparison.Ordinal);
        var own = HMACSHA256.HashData("salt"u8, Encoding.UTF8.GetBytes(got[^1].Body));
        Assert.Equal($"sha256={Convert.ToHexStringLower(own)}", got[^1].Signature);

        Task<StepResult> TellAsync(string path, string id = "run-1.tell") =>
            step.RunAsync(
                new StepCall(
                    id,
                    $"{{ url: \"{url}/{path}\", body: {{ text: late & wrong }} }}",
                    "flow/f"
                ),
                Cancel
            );
    }
}
