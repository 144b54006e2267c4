using System.Globalization;

namespace OrleansMl.Client.Tests.Federated;

/// <summary>A device's clock skew must not affect its retry time.</summary>
public sealed class DeviceClockTests
{
    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(1)]
    public async Task The_retry_time_is_relative_to_the_servers_clock(int daysOff)
    {
        await using var rounds = await FakeRounds.StartAsync();
        // A proxy may send a date instead of seconds.
        var now = new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
        rounds.Gateway.On("POST", "/fl/v1/check-in", (context, _) =>
        {
            context.Response.Headers.Date = now.ToString("R", CultureInfo.InvariantCulture);
            context.Response.Headers.RetryAfter = now.AddSeconds(90)
                .ToString("R", CultureInfo.InvariantCulture);
            return FakeGateway.Error(context, 503, "unavailable", "the silo leaves");
        });
        using var client = new OrleansMlClient(
            new OrleansMlClientOptions
            {
                Endpoints = [rounds.Gateway.Address],
                MaxRetries = 0,
                TimeProvider = new ClockAt(now.AddDays(daysOff)),
            }
        );
        var token = TestContext.Current.CancellationToken;
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: token);

        var error = await Assert.ThrowsAsync<OrleansMlException>(() =>
            session.TakePartAsync(FakeRounds.Adds(1), token)
        );

        Assert.Equal(TimeSpan.FromSeconds(90), error.RetryAfter);
    }

    private sealed class ClockAt(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
