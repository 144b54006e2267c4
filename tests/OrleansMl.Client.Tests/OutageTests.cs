using System.Net;
using System.Net.Http.Json;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Client.Serving;

namespace OrleansMl.Client.Tests;

/// <summary>Calls during an outage. Only the client's own waits, and attempts that get no response, move the clock.</summary>
public sealed class OutageTests : IDisposable
{
    private static readonly TimeSpan Minute = TimeSpan.FromSeconds(60);
    private static readonly GatewayCall Read = new(HttpMethod.Get, "api/v1/status");

    private readonly SkippingClock _clock = new();
    private readonly Gateways _gateways;

    public OutageTests() => _gateways = new Gateways(_clock);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _gateways.Dispose();

    [Theory]
    [InlineData("503")]
    [InlineData("503 without a delay")]
    [InlineData("refused")]
    [InlineData("reset")]
    [InlineData("black hole")]
    [InlineData("connection timeout")]
    public async Task A_call_outlasts_an_outage_of_a_minute(string fault)
    {
        using var transport = new GatewayTransport(CreateOptions());
        using var before = await transport.SendAsync(Read, Token);
        _gateways.Fail(fault, Minute);

        using var response = await transport.SendAsync(Read, Token);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal(2, _gateways.Attempts.Select(attempt => attempt.Port).Distinct().Count());
    }

    [Theory]
    [InlineData("503")]
    [InlineData("reset")]
    [InlineData("black hole")]
    [InlineData("connection timeout")]
    public async Task A_prediction_outlasts_an_outage_of_a_minute(string fault)
    {
        using var client = InferenceClient.OverHttp(CreateOptions());
        _gateways.Fail(fault, Minute);

        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            client.InferAsync("m", Serving.InferenceProtocol.Request(), null, Token)
        );

        // Only a gateway that has recovered knows that there is no such model.
        Assert.Equal(HttpStatusCode.NotFound, error.Status);
    }

    [Fact]
    public async Task A_lasting_503_is_retried_as_requested_and_ends_with_the_gateways_message()
    {
        using var transport = new GatewayTransport(CreateOptions());
        _gateways.Fail("503", TimeSpan.FromHours(1));

        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            transport.SendAsync(Read, Token)
        );

        Assert.Equal("the database is down", error.Message);
        var waits = _gateways.Attempts.Zip(_gateways.Attempts.Skip(1), (a, b) => b.At - a.At);
        Assert.Equal([TimeSpan.Zero, TimeSpan.FromSeconds(2)], waits.Distinct());
    }

    [Theory]
    [InlineData("refused", null, true, 13)]
    [InlineData("429", null, true, 13)]
    [InlineData("503", 3, true, 4)]
    [InlineData("reset", null, false, 1)]
    public async Task Other_failures_and_explicit_limits_keep_their_number_of_attempts(
        string fault,
        int? maxRetries,
        bool isRepeatable,
        int attempts
    )
    {
        var options = CreateOptions();
        if (maxRetries is { } limit)
            options.MaxRetries = limit;
        using var transport = new GatewayTransport(options);
        _gateways.Fail(fault, TimeSpan.FromHours(1));

        await Assert.ThrowsAsync<OrleansMlException>(() =>
            transport.SendAsync(Read with { IsRepeatable = isRepeatable }, Token)
        );

        Assert.Equal(attempts, _gateways.Attempts.Count);
    }

    [Fact]
    public async Task A_transfer_of_known_size_leaves_a_silent_gateway_and_allows_the_next_more_time()
    {
        using var transport = new GatewayTransport(CreateOptions());
        _gateways.Fail("black hole", Minute);

        using var response = await transport.SendAsync(
            Read with
            {
                Transfer = true,
                TransferBytes = 100_000,
            },
            Token
        );

        var start = _gateways.Attempts[0].At;
        Assert.Equal(
            [(1, 0), (2, 40), (1, 120)],
            _gateways.Attempts.Select(a => (a.Port, (int)(a.At - start).TotalSeconds))
        );
    }

    [Fact]
    public async Task A_stream_that_keeps_breaking_is_reopened_for_more_than_a_minute()
    {
        using var transport = new GatewayTransport(CreateOptions());
        var (retry, start) = (new StreamRetry(transport, "stream"), _clock.GetUtcNow());

        await Assert.ThrowsAsync<OrleansMlException>(() =>
            retry.ExecuteAsync(() => Task.FromResult<string?>("reset"), Token)
        );

        Assert.InRange(
            _clock.GetUtcNow() - start,
            TimeSpan.FromSeconds(75),
            TimeSpan.FromSeconds(85)
        );
    }

    private OrleansMlClientOptions CreateOptions() =>
        new()
        {
            Endpoints = [new("http://127.0.0.1:1"), new("http://127.0.0.1:2")],
            TimeProvider = _clock,
            Random = new Random(1),
            MessageHandler = _gateways,
        };

    /// <summary>Skips the delays between attempts, which are shorter than any timeout.</summary>
    private sealed class SkippingClock : FakeTimeProvider
    {
        public override ITimer CreateTimer(
            TimerCallback callback,
            object? state,
            TimeSpan dueTime,
            TimeSpan period
        )
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime > TimeSpan.Zero && dueTime < TimeSpan.FromSeconds(10))
                Advance(dueTime);
            return timer;
        }
    }

    private sealed class Gateways(SkippingClock clock) : HttpMessageHandler
    {
        private string _fault = "";
        private DateTimeOffset _until;

        public List<(int Port, DateTimeOffset At)> Attempts { get; } = [];

        public void Fail(string fault, TimeSpan duration) =>
            (_fault, _until) = (fault, clock.GetUtcNow() + duration);

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            await Task.Yield();
            Attempts.Add((request.RequestUri!.Port, clock.GetUtcNow()));
            if (clock.GetUtcNow() >= _until)
                return Respond(
                    request.Method == HttpMethod.Get ? HttpStatusCode.OK : HttpStatusCode.NotFound,
                    0
                );

            while (_fault == "black hole")
            {
                cancellationToken.ThrowIfCancellationRequested();
                clock.Advance(TimeSpan.FromSeconds(1));
            }
            return _fault switch
            {
                "refused" => throw new HttpRequestException(HttpRequestError.ConnectionError),
                "reset" => throw new HttpRequestException(HttpRequestError.ResponseEnded),
                "connection timeout" => throw new TaskCanceledException("", new TimeoutException()),
                "429" => Respond(HttpStatusCode.TooManyRequests, 2),
                _ => Respond(HttpStatusCode.ServiceUnavailable, _fault == "503" ? 2 : 0),
            };
        }

        private static HttpResponseMessage Respond(HttpStatusCode status, int retryAfterSeconds) =>
            new(status)
            {
                Headers = { RetryAfter = new(TimeSpan.FromSeconds(retryAfterSeconds)) },
                Content = JsonContent.Create(
                    new { error = "the database is down", code = "unavailable" }
                ),
            };
    }
}
