using Azure.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Core.Connections;
using OrleansMl.Storage.Entra;

namespace OrleansMl.Storage.Tests.Entra;

public sealed class RenewedTokenTests
{
    private readonly FakeTimeProvider _time = new();
    private volatile bool _isDown;
    private int _issued;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_token_is_reused_and_then_replaced_before_it_expires()
    {
        var token = Create();
        Assert.Equal(["1", "1"], await Task.WhenAll(token.GetAsync(Token), token.GetAsync(Token)));
        _time.Advance(TimeSpan.FromMinutes(54));
        Assert.Equal("1", await token.GetAsync(Token));

        _time.Advance(TimeSpan.FromMinutes(2));

        Assert.Equal("1", await token.GetAsync(Token));
        while (await token.GetAsync(Token) == "1")
            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, Token);
        Assert.Equal(2, _issued);
    }

    [Fact]
    public async Task An_outage_of_the_token_service_matters_only_once_the_token_runs_out()
    {
        var token = Create();
        await token.GetAsync(Token);
        _isDown = true;

        _time.Advance(TimeSpan.FromMinutes(58));
        Assert.Equal("1", await token.GetAsync(Token));

        _time.Advance(TimeSpan.FromMinutes(2));
        var error = await Assert.ThrowsAsync<AccessTokenException>(() => token.GetAsync(Token));
        Assert.Contains("scope: down", error.Message, StringComparison.Ordinal);

        _isDown = false;
        Assert.Equal("2", await token.GetAsync(Token));
    }

    private RenewedToken Create() =>
        new(new TestCredential(Issue), "scope", _time, NullLogger.Instance);

    private AccessToken Issue(string scope) =>
        _isDown
            ? throw new InvalidOperationException("down")
            : new($"{Interlocked.Increment(ref _issued)}", _time.GetUtcNow().AddHours(1));
}
