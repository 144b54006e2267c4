using OrleansMl.Client.Federated;

namespace OrleansMl.Client.Tests.Federated;

public sealed class WeightsDownloadTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_device_downloads_what_changed_since_its_last_round_and_the_whole_when_that_is_damaged(
        bool damaged
    )
    {
        await using var rounds = await StartAsync();
        rounds.DamagesDeltas = damaged;
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(cancellationToken: Token);
        await TakePartAsync(session, rounds);
        rounds.Weights = [.. rounds.Weights.Select(value => value + 0.001f)];
        await TakePartAsync(session, rounds);

        var downloads = Downloads(rounds);

        Assert.Equal(damaged ? 3 : 2, downloads.Count);
        Assert.Equal("", downloads[0]);
        Assert.StartsWith("?from=", downloads[1], StringComparison.Ordinal);
        Assert.All(downloads.Skip(2), Assert.Empty);
    }

    [Fact]
    public async Task Weights_that_the_store_has_are_not_downloaded_again_after_a_restart()
    {
        await using var rounds = await StartAsync();
        var store = new MemoryDeviceStore();
        for (var start = 0; start < 2; start++)
        {
            using var client = Client(rounds);
            await TakePartAsync(
                await client.Federated.OpenDeviceAsync(new() { Store = store }, Token),
                rounds
            );
        }

        Assert.Single(Downloads(rounds));
    }

    [Fact]
    public async Task A_device_that_keeps_no_weights_downloads_them_whole()
    {
        await using var rounds = await StartAsync();
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(new() { KeepWeights = false }, Token);
        await TakePartAsync(session, rounds);
        await TakePartAsync(session, rounds);

        Assert.Equal(["", ""], Downloads(rounds));
    }

    /// <summary>Rounds of a model that is large enough for it to matter.</summary>
    private static async Task<FakeRounds> StartAsync()
    {
        var rounds = await FakeRounds.StartAsync();
        rounds.Head = new float[5_000];
        return rounds;
    }

    private static async Task TakePartAsync(DeviceSession session, FakeRounds rounds)
    {
        var expected = rounds.Weights;
        var outcome = await session.TakePartAsync(
            (task, token) =>
            {
                Assert.Equal(expected, task.Weights.Values[..expected.Length]);
                return FakeRounds.Adds(1)(task, token);
            },
            Token
        );
        Assert.True(outcome.Accepted, outcome.Reason);
    }

    private static List<string> Downloads(FakeRounds rounds) =>
        [
            .. rounds
                .Gateway.Requests.Where(request =>
                    request.Path.EndsWith("/weights", StringComparison.Ordinal)
                )
                .Select(request => request.Query),
        ];

    private static OrleansMlClient Client(FakeRounds rounds) =>
        new(new OrleansMlClientOptions { Endpoints = [rounds.Gateway.Address], MaxRetries = 0 });
}
