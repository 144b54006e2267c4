using Azure.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Entra;

/// <summary>As in Azure, the server takes the token as a clear-text password. A token expires when the role's password changes.</summary>
public sealed class PostgreSqlTokenTests(PostgresServer postgres) : IAsyncLifetime
{
    private readonly string _role = $"role_{Guid.NewGuid():N}";
    private readonly ShiftedClock _clock = new();
    private TestDatabase _admin = null!;
    private string _connectionString = "";
    private volatile string _password = "first";
    private int _failures;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_kind_of_session_outlives_its_token(bool fromHostDataSource)
    {
        await using var host = new NpgsqlDataSourceBuilder(_connectionString)
            .UsePasswordProvider(_ => Issue(), (_, _) => new(Issue()))
            .Build();
        await using var silo = Build(fromHostDataSource ? host : null, _connectionString);
        await silo.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token);
        await silo.GetRequiredService<IEventLog>().PutTopicAsync("news", TopicSpec.Default, Token);
        var signals = silo.GetRequiredService<EventSignals>();
        var listener = silo.GetServices<IHostedService>().OfType<EventListener>().Single();
        var listening = signals.NextAsync("news");
        await listener.StartAsync(Token);
        await listening.WaitAsync(Token);
        await UseSessionsAsync(silo);

        listening = signals.NextAsync("news");
        await RunAsync($"ALTER ROLE {_role} PASSWORD 'second'");
        (_password, _failures) = ("second", 1);
        _clock.Shift = TimeSpan.FromHours(2);
        await RunAsync(
            $"SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE usename = '{_role}'"
        );

        await listening.WaitAsync(Token);
        await UseSessionsAsync(silo);
        var heard = signals.NextAsync("news");
        await _admin
            .Get<Database>()
            .ExecuteAsync(
                "notify",
                (connection, token) =>
                    connection.ScalarAsync("SELECT pg_notify('oml_events', 'news')", token),
                Token
            );
        await heard.WaitAsync(Token);
        await listener.StopAsync(Token);

        // The application's own sessions have none of the silo's settings.
        await using var command = host.CreateCommand("SHOW idle_in_transaction_session_timeout");
        Assert.Equal("0", await command.ExecuteScalarAsync(Token));
    }

    [Fact]
    public async Task A_token_is_not_sent_without_TLS_by_default_and_a_missing_one_is_explained()
    {
        await using var strict = Build(
            null,
            _connectionString.Replace("SSL Mode=Disable", "", StringComparison.Ordinal)
        );
        await using var relaxed = Build(null, _connectionString);
        _failures = int.MaxValue;

        var withoutTls = await strict.GetRequiredService<IDatabaseHealth>().CheckAsync(Token);
        var withoutToken = await relaxed.GetRequiredService<IDatabaseHealth>().CheckAsync(Token);

        Assert.Contains("No SSL enabled", withoutTls.ToString(), StringComparison.Ordinal);
        Assert.Contains("issued no token", withoutToken.ToString(), StringComparison.Ordinal);
    }

    public async ValueTask InitializeAsync()
    {
        _admin = await TestDatabase.CreateAsync(
            DatabaseProvider.PostgreSql,
            postgres,
            migrate: false
        );
        _connectionString = new NpgsqlConnectionStringBuilder(
            _admin.Options.Database.ConnectionString
        )
        {
            Username = _role,
            SslMode = SslMode.Disable,
        }.ConnectionString;

        await RunAsync($"CREATE ROLE {_role} LOGIN SUPERUSER PASSWORD '{_password}'");
        var rules = (string)(await RunAsync("SHOW hba_file"))!;
        var others = await File.ReadAllTextAsync(rules, Token);
        await File.WriteAllTextAsync(
            rules,
            $"host all {_role} 127.0.0.1/32 password\n{others}",
            Token
        );
        await RunAsync("SELECT pg_reload_conf()");
        while (await AcceptsWrongPasswordAsync())
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Token);
    }

    public ValueTask DisposeAsync() => _admin.DisposeAsync();

    private static async Task UseSessionsAsync(ServiceProvider silo)
    {
        var database = silo.GetRequiredService<Database>();
        await database.ScalarAsync("use the pool", "SELECT 1", Token);

        // Group commits open their sessions synchronously.
        ((NpgsqlDataSource)database.DataSource).Clear();
        await Task.Run(() => OpenSynchronously(database), Token);

        var membership = silo.GetRequiredService<IOrleansDatabase>().MembershipDataSource;
        await (await membership.OpenConnectionAsync(Token)).DisposeAsync();
        Assert.Equal(
            new DatabaseStatus(true, ""),
            await silo.GetRequiredService<IDatabaseHealth>().CheckAsync(Token)
        );
        Assert.False(await silo.GetRequiredService<ISiloFence>().ProbeAsync(Token));
    }

    private ServiceProvider Build(NpgsqlDataSource? host, string connectionString)
    {
        var credential = new TestCredential(scope =>
        {
            Assert.Equal("https://ossrdbms-aad.database.windows.net/.default", scope);
            return new AccessToken(Issue(), _clock.GetUtcNow().AddHours(1));
        });
        var options = new StorageOptions { Artifacts = _admin.Options.Artifacts };
        options.Database.Provider = DatabaseProvider.PostgreSql;
        options.Database.HealthTimeoutSeconds = 60;
        if (host is null)
            (options.Database.ConnectionString, options.Database.UseEntra) = (
                connectionString,
                true
            );
        options.Use(
            host is null ? new() { Credential = _ => credential } : new() { DataSource = _ => host }
        );

        return new ServiceCollection()
            .AddLogging()
            .AddSingleton<TimeProvider>(_clock)
            .AddOrleansMlStorage(options)
            .BuildServiceProvider();
    }

    private string Issue() =>
        Interlocked.Decrement(ref _failures) < 0
            ? _password
            : throw new InvalidOperationException("The token service is down.");

    private Task<object?> RunAsync(string sql) =>
        _admin.Get<Database>().ScalarAsync("administer", sql, Token);

    private async Task<bool> AcceptsWrongPasswordAsync()
    {
        try
        {
            await using var connection = new NpgsqlConnection(
                $"{_connectionString};Password=wrong;Pooling=false"
            );
            await connection.OpenAsync(Token);
            return true;
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.InvalidPassword)
        {
            return false;
        }
    }

    /// <summary>Its timers run in real time, which the retries need.</summary>
    private sealed class ShiftedClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }

    private static void OpenSynchronously(Database database) =>
        database.DataSource.OpenConnection().Dispose();
}
