using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using Npgsql;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Cases.Tests.Hosts;

/// <summary>
/// An application in Swedish and far from UTC. Its role only owns the database, which publishes all tables and lies behind a
/// PgBouncer that shares sessions and ignores <c>search_path</c>.
/// </summary>
public sealed class UnfriendlyHostTests(PostgresServer postgres)
{
    private const string Culture = "sv-SE";
    private const string Zone = "Pacific/Chatham";
    private const string Role = "shop";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_typed_tests_pass_and_rejected_writes_end_readiness()
    {
        var server = new NpgsqlConnectionStringBuilder(await postgres.CreateDatabaseAsync());
        await using var administrator = NpgsqlDataSource.Create(server.ConnectionString);
        await RunAsync(
            administrator,
            $"""
            CREATE ROLE {Role} LOGIN;
            ALTER DATABASE {server.Database} OWNER TO {Role};
            ALTER DATABASE {server.Database} SET timezone = 'Asia/Kathmandu';
            CREATE PUBLICATION cdc FOR ALL TABLES
            """
        );
        server.Username = Role;
        await using var pooler = await PgBouncer.StartAsync(
            server.ConnectionString,
            "transaction",
            "ignore_startup_parameters = search_path"
        );
        await FollowTheAdviceOnTheSchemaAsync(administrator, pooler.ConnectionString);

        await using var app = new HostApp(Culture, Zone, pooler.ConnectionString);
        await app.StartAsync();
        await app.PredictAndCheckQualityAsync();
        await RunTypedTestsAsync(app);

        await RunAsync(administrator, $"REVOKE UPDATE ON orleansml.OrleansStorage FROM {Role}");
        await WaitForReadinessAsync(app, HttpStatusCode.ServiceUnavailable);
        using var rejected = await MoveAliasAsync(app);
        var error = await rejected.Content.ReadAsStringAsync(Token);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, rejected.StatusCode);
        Assert.DoesNotContain("   at ", error, StringComparison.Ordinal);
        Assert.Contains(
            "permission denied",
            await app.Http.GetStringAsync("/ml/health", Token),
            StringComparison.Ordinal
        );

        await RunAsync(administrator, $"GRANT UPDATE ON orleansml.OrleansStorage TO {Role}");
        await WaitForReadinessAsync(app, HttpStatusCode.OK);
        using var moved = await MoveAliasAsync(app);
        moved.EnsureSuccessStatusCode();
    }

    private static async Task FollowTheAdviceOnTheSchemaAsync(
        NpgsqlDataSource administrator,
        string database
    )
    {
        const string Advice = $"ALTER ROLE {Role} SET search_path = \"orleansml\"";
        await using var app = new HostApp(Culture, Zone, database);

        Assert.False(await app.TryStartAsync());
        Assert.Contains(Advice, app.Log, StringComparison.Ordinal);
        await RunAsync(
            administrator,
            $"{Advice}; SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = '{Role}'"
        );
    }

    private static async Task RunTypedTestsAsync(HostApp app)
    {
        string[] arguments =
        [
            "--no-ansi",
            "--progress",
            "off",
            "--filter-class",
            "*.Typed.*",
            "*.Serving.Typed*",
        ];
        var start = HostApp.CreateStartInfo(
            Path.Combine(AppContext.BaseDirectory, "OrleansMl.Cases.Tests"),
            arguments,
            Culture,
            Zone
        );
        start.Environment[CasesSilo.HostVariable] = $"{app.Address} {app.OrleansPort}";

        using var tests = Process.Start(start)!;
        await using var cancellation = Token.Register(tests.Kill);
        var output = await Task.WhenAll(
            tests.StandardOutput.ReadToEndAsync(Token),
            tests.StandardError.ReadToEndAsync(Token)
        );
        await tests.WaitForExitAsync(Token);

        TestContext.Current.TestOutputHelper!.WriteLine(output[0]);

        // The runner also fails if no test matches.
        Assert.True(tests.ExitCode == 0, string.Concat(output));
    }

    private static async Task WaitForReadinessAsync(HostApp app, HttpStatusCode expected)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        while (await timer.WaitForNextTickAsync(Token))
        {
            using var response = await app.Http.GetAsync("/ml/health/ready", Token);
            if (response.StatusCode == expected)
                return;
        }
    }

    private static Task<HttpResponseMessage> MoveAliasAsync(HostApp app) =>
        app.Http.PutAsJsonAsync(
            "/ml/api/v1/models/fares/aliases/stable",
            new { version = 1 },
            Token
        );

    private static async Task RunAsync(NpgsqlDataSource source, string sql)
    {
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync(Token);
    }
}
