using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Security;
using OrleansMl.Services.Flows;

namespace OrleansMl.Silo.Tests.Flows;

/// <summary>
/// Webhooks against a receiver. Follows "HTTP Semantics" (https://www.rfc-editor.org/rfc/rfc9110#name-retry-after) and
/// "Standard Webhooks" (https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md).
/// </summary>
public sealed class WebhookDeliveryTests
{
    /// <summary>The example secret of the Standard Webhooks libraries' tests.</summary>
    private const string Secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    private readonly SkippingTime _time = new();
    private readonly List<(string Id, long Timestamp, string Signature, string Body)> _received =
    [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void The_signature_matches_the_published_example() =>
        Assert.Equal(
            "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
            WebhookHeaders.Sign(
                "msg_p5jXN8AQM9LWM0D4loKWxJek",
                1614265330,
                """{"test": 2432232314}"""u8,
                Secret
            )
        );

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf8")]
    [InlineData("windows-1252")]
    public async Task Status_200_is_one_delivery_whatever_the_body_and_large_integers_stay_exact(
        string charset
    )
    {
        await DeliverAsync(response =>
        {
            response.ContentType = $"text/plain; charset={charset}";
            return response.Body.WriteAsync(new byte[100_000], Token).AsTask();
        });

        Assert.Equal("""{"batch":9007199254740993}""", Assert.Single(_received).Body);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_retry_waits_for_Retry_After_and_is_signed_again_under_the_same_id(
        bool asDate
    )
    {
        await DeliverAsync(response =>
        {
            if (_received.Count > 1)
                return Task.CompletedTask;

            // The receiver's clock is a day behind.
            var now = _time.GetUtcNow().AddDays(-1);
            response.StatusCode = 429;
            response.Headers.Date = $"{now:R}";
            response.Headers.RetryAfter = asDate ? $"{now.AddSeconds(60):R}" : "60";
            return Task.CompletedTask;
        });

        Assert.Equal(
            [0, 60],
            _received.Select(attempt => attempt.Timestamp - _received[0].Timestamp)
        );
        Assert.DoesNotContain(
            '.',
            Assert.Single(_received.Select(attempt => attempt.Id).Distinct())
        );
        Assert.All(_received, attempt =>
            Assert.Equal(
                WebhookHeaders.Sign(
                    attempt.Id,
                    attempt.Timestamp,
                    Encoding.UTF8.GetBytes(attempt.Body),
                    Secret
                ),
                attempt.Signature
            )
        );
    }

    [Fact]
    public async Task A_Retry_After_of_more_than_an_hour_fails_the_step_without_an_early_retry()
    {
        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            DeliverAsync(response =>
            {
                (response.StatusCode, response.Headers.RetryAfter) = (503, "7200");
                return Task.CompletedTask;
            })
        );

        Assert.Contains("Retry-After of 7,200 s", error.Message, StringComparison.Ordinal);
        Assert.Single(_received);
    }

    private async Task DeliverAsync(Func<HttpResponse, Task> respond)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var receiver = builder.Build();
        receiver.Urls.Add("http://127.0.0.1:0");
        receiver.MapPost("/", async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            var headers = context.Request.Headers;
            var timestamp = long.Parse(
                $"{headers["webhook-timestamp"]}",
                CultureInfo.InvariantCulture
            );
            _received.Add(
                (
                    $"{headers["webhook-id"]}",
                    timestamp,
                    $"{headers["webhook-signature"]}",
                    await reader.ReadToEndAsync(Token)
                )
            );
            await respond(context.Response);
        });
        await receiver.StartAsync(Token);

        var url = $"{receiver.Urls.Single()}/";
        var flow = $$"""
            parameters: { batch: 9007199254740993 }
            steps:
              tell: { do: notify, with: { url: "{{url}}", body: { batch: "${parameters.batch}" } } }
            """;
        Assert.True(FlowDocument.TryParse(flow, out var plan, out _));
        var document = plan.Steps[0].Document.With!.Write(StepValues.Of(plan).Find);
        using var step = new NotifyStep(
            Options.Create(new FlowOptions { NotifyUrls = [url], NotifySecret = Secret }),
            ProjectTable.Empty,
            _time
        );
        await step.RunAsync(new StepCall("run-1.tell", document, "flow/f"), Token);
    }

    /// <summary>Jumps to the end of each wait.</summary>
    private sealed class SkippingTime : FakeTimeProvider
    {
        public override ITimer CreateTimer(
            TimerCallback callback,
            object? state,
            TimeSpan dueTime,
            TimeSpan period
        )
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            // Shorter timers limit the reading of a response.
            if (dueTime > TimeSpan.FromSeconds(10) || dueTime <= TimeSpan.FromSeconds(1))
                Advance(dueTime);
            return timer;
        }
    }
}
