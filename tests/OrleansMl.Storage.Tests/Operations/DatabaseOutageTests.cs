using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>A PostgreSQL server of its own, that goes away and comes back.</summary>
public sealed class DatabaseOutageTests : IAsyncLifetime
{
    private readonly PostgresServer _server = new();
    private TestDatabase _db = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Acknowledged_writes_survive_and_waiting_ones_complete()
    {
        var retries = new RetrySignal();
        await using var services = new ServiceCollection()
            .AddLogging(logging => logging.AddProvider(retries))
            .AddOrleansMlStorage(_db.Options)
            .BuildServiceProvider();
        var catalog = services.GetRequiredService<ICatalog>();
        var metrics = services.GetRequiredService<ITrainingMetricsStore>();
        var run = new TrainingRunId("run");
        await metrics.BeginAttemptAsync(run, 1, 0, Token);
        // Eight at once, so that the pool is full of connections that the outage kills.
        await Task.WhenAll(Enumerable.Range(0, 8).Select(i => WriteAsync(catalog, $"before-{i}")));

        await _server.StopAsync();
        var waiting = Enumerable.Range(0, 8).Select(i => WriteAsync(catalog, $"during-{i}"));
        var work = Task.WhenAll([.. waiting, AppendAsync(metrics, run)]);
        await retries.Task.WaitAsync(Token);
        Assert.False(work.IsCompleted);
        var health = await services.GetRequiredService<IDatabaseHealth>().CheckAsync(Token);
        await _server.RestartAsync();
        await work;

        Assert.False(health.Available);
        Assert.Contains("127.0.0.1", health.Detail, StringComparison.Ordinal);
        Assert.True(
            (await services.GetRequiredService<IDatabaseHealth>().CheckAsync(Token)).Available
        );
        var rows = await catalog.ListAsync(new CatalogQuery(CatalogKinds.Model, []), Token);
        Assert.Equal(16, rows.Count);
        Assert.Single(await metrics.ReadAsync(run, null, 10, Token));
    }

    [Fact]
    public async Task A_write_waits_for_a_primary_and_leaves_read_only_connections()
    {
        var retries = new RetrySignal();
        var health = _db.Get<IDatabaseHealth>();
        var settings = new Npgsql.NpgsqlConnectionStringBuilder(
            _db.Options.Database.ConnectionString
        );
        var database = settings.Database;
        (settings.Host, settings.TargetSessionAttributes, settings.HostRecheckSeconds) = (
            $"{settings.Host}:{settings.Port},{settings.Host}:{settings.Port}",
            "read-write",
            // The write must not depend on the driver forgetting that the server was read-only.
            3600
        );
        _db.Options.Database.ConnectionString = settings.ConnectionString;
        await using var services = new ServiceCollection()
            .AddLogging(logging => logging.AddProvider(retries))
            .AddOrleansMlStorage(_db.Options)
            .BuildServiceProvider();
        await using var admin = await _db.Get<Database>().OpenAsync(Token);
        await admin.RunAsync(
            $"ALTER DATABASE \"{database}\" SET default_transaction_read_only = on",
            Token
        );

        var write = WriteAsync(services.GetRequiredService<ICatalog>(), "waiting");
        await Task.WhenAny(retries.Task, write).WaitAsync(Token);
        Assert.False(write.IsCompleted);
        Assert.Contains("read-only", (await health.CheckAsync(Token)).Detail);
        await admin.RunAsync(
            $"ALTER DATABASE \"{database}\" RESET default_transaction_read_only",
            Token
        );

        await write;
    }

    [Fact]
    public async Task A_request_gives_up_when_its_deadline_expires_and_its_write_is_canceled()
    {
        var links = new ClusterLinks();
        var catalog = _db.Get<ICatalog>();
        await _server.StopAsync();
        Assert.Null(await _db.Get<ISiloFence>().ProbeAsync(Token));

        var write = RequestAsync();
        links.Update(new() { Outage = "The link is down." });

        var error = await Assert.ThrowsAsync<UnavailableException>(() => write);
        Assert.Contains("The link is down.", error.Message);
        await _server.RestartAsync();
        Assert.Empty(await catalog.ListAsync(new CatalogQuery(CatalogKinds.Model, []), Token));

        async Task RequestAsync()
        {
            OutageDeadline.Begin(links, TimeProvider.System);
            await WriteAsync(catalog, "abandoned");
        }
    }

    [Fact]
    public async Task A_silo_recovers_automatically_and_a_write_during_the_outage_waits_for_it()
    {
        var retries = new RetrySignal();
        await using var silo = await TestSilo.StartAsync("a", _db.Options, retries);
        await silo.Grain("g").SetAsync("before", Token);

        await _server.StopAsync();
        var write = silo.Grain("g").SetAsync("during", Token);
        await retries.Task.WaitAsync(Token);
        await _server.RestartAsync();
        await write;

        Assert.Equal("during", await silo.Grain("g").GetAsync(Token));
        await silo.Grain("h").SetAsync("after", Token);
        await silo.Grain("g").RemindAsync(TimeSpan.FromHours(1), Token);
        Assert.Single(await silo.HostsAsync());
    }

    public async ValueTask InitializeAsync() =>
        _db = await TestDatabase.CreateAsync(DatabaseProvider.PostgreSql, _server);

    public async ValueTask DisposeAsync()
    {
        await _db.DisposeAsync();
        await _server.DisposeAsync();
    }

    private static Task WriteAsync(ICatalog catalog, string key) =>
        catalog.UpsertAsync(
            new CatalogEntry(CatalogKinds.Model, key, "", DateTimeOffset.UnixEpoch, "{}"),
            Token
        );

    private static Task AppendAsync(ITrainingMetricsStore metrics, TrainingRunId run) =>
        metrics.AppendAsync(
            run,
            1,
            [
                new MetricPoint
                {
                    Step = 1,
                    Epoch = 1,
                    Series = "step",
                    ElapsedSeconds = 1,
                    Values = new Dictionary<string, double> { ["loss"] = 1 },
                },
            ],
            Token
        );
}
