using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Orleans.Runtime;
using Orleans.Storage;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Operations.Failovers;

namespace OrleansMl.Storage.Tests.Operations;

public sealed class CommitReceiptTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.PostgreSql, postgres)
{
    private const string Insert =
        "INSERT INTO oml_place (cluster, place) VALUES ('written', '') ON CONFLICT DO NOTHING";
    private const string Find = "SELECT count(*) FROM oml_place WHERE cluster = 'written'";

    [Fact]
    public async Task Neither_a_commit_whose_wait_was_canceled_nor_its_repetition_is_acknowledged()
    {
        await using var server = new PostgresServer();
        await using var db = await TestDatabase.OpenAsync(
            DatabaseProvider.PostgreSql,
            await server.CreateDatabaseAsync()
        );
        db.Options.Database.RetrySeconds = 0;
        db.Options.Database.ConnectionString += ";Options=-c client_min_messages=error";
        await using var first = await TestSilo.StartAsync("a", db.Options);
        await using var second = db.BuildSilo(2);
        var storage = first.Host.Services.GetRequiredKeyedService<IGrainStorage>("oml");
        var other = second.GetRequiredService<Database>();
        var grain = GrainId.Create("probe", "model");
        var state = new GrainState<ProbeState>(new ProbeState("one"));
        await using var admin = await db.Get<Database>().OpenAsync(Token);
        var log = second.GetRequiredService<IEventLog>();
        await db.Get<IEventLog>().EnsureTopicAsync("in", TopicSpec.Default, Token);
        await RequireReplicaAsync("absent");
        await second.GetRequiredService<ISiloFence>().ProbeAsync(Token);

        try
        {
            var own = first.Host.Services.GetRequiredService<Database>();
            await FailsAsync<UnavailableException>(own.RunAsync("test", Insert, Token));
            Assert.Equal(1L, await admin.ScalarAsync(Find, Token));

            await FailsAsync<UnavailableException>(other.ScalarAsync("test", Find, Token));
            await FailsAsync<UnavailableException>(other.RunGroupedAsync("test", Insert, Token));
            await FailsAsync<UnavailableException>(
                other.TransactOnceAsync(
                    "test",
                    (connection, token) => connection.ScalarAsync(Find, token),
                    Token
                )
            );

            EventMessage[] events = [new() { Id = "1", Data = "1"u8.ToArray() }];
            await FailsAsync<UnavailableException>(log.PublishAsync("in", events, Token));
            await FailsAsync<UnavailableException>(log.PublishAsync("in", events, Token));
            await other.NotifyAsync(["in"], Token);

            await FailsAsync<InconsistentStateException>(
                storage.WriteStateAsync("probe", grain, state, Token)
            );
            await FailsAsync<OrleansException>(
                storage.ReadStateAsync("probe", grain, state, Token)
            );
            Assert.Null(state.ETag);
        }
        finally
        {
            await RequireReplicaAsync("");
        }

        Assert.Equal(0, await other.RunAsync("test", Insert, Token));

        async Task RequireReplicaAsync(string name)
        {
            await admin.RunAsync($"ALTER SYSTEM SET synchronous_standby_names = '{name}'", Token);
            await admin.RunAsync("SELECT pg_reload_conf()", Token);
            while (!name.Equals(await admin.ScalarAsync("SHOW synchronous_standby_names", Token)))
                await admin.RunAsync("SELECT pg_sleep(0.02)", Token);

            // The checkpointer puts the setting into effect.
            await admin.RunAsync("CHECKPOINT", Token);
        }

        async Task FailsAsync<TError>(Task write)
            where TError : Exception
        {
            while (!write.IsCompleted)
                await admin.RunAsync(
                    "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'; SELECT pg_sleep(0.2)",
                    Token
                );
            await Assert.ThrowsAnyAsync<TError>(() => write);
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("transaction")]
    public async Task One_lost_commit_fences_a_silo_until_it_has_recovered(string? pooling)
    {
        await using var bouncer = pooling is null
            ? null
            : await PgBouncer.StartAsync(Db.Options.Database.ConnectionString, pooling);
        Db.Options.Database.ConnectionString = bouncer?.ConnectionString
            ?? Db.Options.Database.ConnectionString;
        Db.Options.Database.RetrySeconds = 0;
        await using var silo = Db.BuildSilo(1);
        var database = silo.GetRequiredService<Database>();
        var fence = silo.GetRequiredService<ISiloFence>();
        var detector = silo.GetRequiredService<IRollbackDetector>();
        await database.RunAsync("test", Insert, Token);
        await database.RunGroupedAsync("test", Insert, Token);
        await database.RunAsync("test", $"BEGIN; {Insert}; ROLLBACK", Token);
        Assert.False(await fence.ProbeAsync(Token));

        await AdministerAsync("UPDATE oml_receipt SET number = 1");
        ((PostgreSqlDatabase)database).ClearPools();

        await Assert.ThrowsAsync<UnavailableException>(() =>
            database.RunGroupedAsync("test", Insert, Token)
        );

        Assert.True(await fence.ProbeAsync(Token));
        await detector.UpdateAsync(Token);
        Assert.True(await fence.ProbeAsync(Token));
        await Assert.ThrowsAsync<UnavailableException>(() =>
            database.RunAsync("test", Insert, Token)
        );

        detector.NoteRecovery((await detector.UpdateAsync(Token))!);
        Assert.False(await fence.ProbeAsync(Token));
        Assert.True(detector.Latest?.IsCertain);
        Assert.Equal(0, await database.RunAsync("test", Insert, Token));
    }

    [Fact]
    public async Task Old_receipts_are_deleted_without_alarming_a_silo_that_was_paused()
    {
        await using var paused = Db.BuildSilo(1);
        await using var busy = Db.BuildSilo(2);
        await paused.GetRequiredService<Database>().RunAsync("test", Insert, Token);

        await AdministerAsync("SELECT setval('oml_receipt_number', 100999)");
        await busy.GetRequiredService<Database>().RunAsync("test", Insert, Token);

        Assert.Equal(101L, await AdministerAsync("SELECT min(period) FROM oml_receipt"));
        Assert.False(await paused.GetRequiredService<ISiloFence>().ProbeAsync(Token));
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    [InlineData(false, true, true)]
    public async Task A_promotion_is_a_possible_loss_only_if_a_silo_died_with_the_primary(
        bool wasShutDown,
        bool hasSiloDied,
        bool isReported
    )
    {
        var detector = Get<RollbackDetector>();
        var before = new DatabasePosition(1, null, "1", IsSynchronous: false, 0, null);
        detector.Observe(before);

        detector.ObserveFailure(
            wasShutDown ? new PostgresException("", "", "", PostgresErrorCodes.AdminShutdown) : null
        );
        detector.Observe(before with { Timeline = "2" });
        if (hasSiloDied)
            detector.NoteDeadSilo();

        Assert.Equal(isReported, await detector.UpdateAsync(Token) is not null);
        Assert.Null(detector.Outdated);
    }

    private Task<object?> AdministerAsync(string sql) =>
        Get<Database>().ScalarAsync("test", sql, Token);
}
