using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime;
using Orleans.Storage;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

public sealed class SiloFenceTests(PostgresServer postgres)
    : DatabaseTest(DatabaseProvider.PostgreSql, postgres)
{
    private const string Insert =
        "INSERT INTO oml_place (cluster, place) VALUES ('uncommitted', '')";

    [Theory]
    [InlineData(null)]
    [InlineData("transaction")]
    public async Task A_fenced_silo_can_neither_write_nor_commit_and_the_others_can(string? pooling)
    {
        await using var bouncer = pooling is null
            ? null
            : await PgBouncer.StartAsync(Db.Options.Database.ConnectionString, pooling);
        Db.Options.Database.ConnectionString =
            $"{bouncer?.ConnectionString ?? Db.Options.Database.ConnectionString};Application Name={new string('ü', 70)}";
        await using var zombie = Db.BuildSilo(1);
        await using var successor = Db.BuildSilo(2);
        await WriteAsync(zombie, "before");
        Assert.False(await zombie.GetRequiredService<ISiloFence>().ProbeAsync(Token));
        var connection = await zombie.GetRequiredService<Database>().OpenAsync(Token);
        var transaction = await connection.BeginTransactionAsync(Token);
        await connection.RunAsync(Insert, Token);

        await FenceAsync(successor, zombie);

        await Assert.ThrowsAnyAsync<DbException>(() => transaction.CommitAsync(Token));
        await connection.DisposeAsync();
        var error = await Assert.ThrowsAsync<UnavailableException>(() =>
            WriteAsync(zombie, "after")
        );
        Assert.Contains("removed from the cluster", error.Message);
        await Assert.ThrowsAsync<UnavailableException>(() => FenceAsync(zombie, successor));
        Assert.True(await zombie.GetRequiredService<ISiloFence>().ProbeAsync(Token));

        await WriteAsync(successor, "successor");
        await using var previousRelease = Db.Build();
        await WriteAsync(previousRelease, "untagged");
        Assert.False(await successor.GetRequiredService<ISiloFence>().ProbeAsync(Token));
        var rows = await Get<ICatalog>().ListAsync(new(CatalogKinds.Model, []), Token);
        Assert.Equal(["before", "successor", "untagged"], rows.Select(row => row.Key).Order());
        Assert.Equal(
            0L,
            await Get<Database>().ScalarAsync("test", "SELECT count(*) FROM oml_place", Token)
        );
    }

    [Fact]
    public async Task A_suspended_silo_can_lift_its_fence_unless_it_was_also_declared_dead()
    {
        await using var guest = Db.BuildSilo(1);
        await using var witness = Db.BuildSilo(2);
        var address = guest.GetRequiredService<ILocalSiloDetails>().SiloAddress.ToParsableString();
        var (own, other) = (
            guest.GetRequiredService<ISiloFence>(),
            witness.GetRequiredService<ISiloFence>()
        );

        await other.SuspendAsync(address, Token);
        await own.DrainAsync(Token);
        await Assert.ThrowsAsync<UnavailableException>(() => WriteAsync(guest, "suspended"));
        await own.ResumeAsync(Token);
        await WriteAsync(guest, "resumed");

        await other.SuspendAsync(address, Token);
        await FenceAsync(witness, guest);
        await other.SuspendAsync(address, Token);
        await own.ResumeAsync(Token);
        Assert.True(await own.ProbeAsync(Token));
    }

    [Fact]
    public async Task A_silo_does_not_start_if_a_pooler_hides_its_tag()
    {
        await using var bouncer = await PgBouncer.StartAsync(
            Db.Options.Database.ConnectionString,
            "session",
            "application_name_add_host = 1"
        );
        Db.Options.Database.ConnectionString = bouncer.ConnectionString;
        await using var silo = Db.BuildSilo(1);

        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            silo.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token)
        );

        Assert.Contains("application_name_add_host = 0", error.Message);
    }

    [Fact]
    public async Task Every_table_is_guarded_except_those_that_a_dead_or_starting_silo_needs()
    {
        var unguarded = await Get<Database>()
            .QueryAsync(
                "test",
                "SELECT tablename::text FROM pg_tables WHERE schemaname = current_schema() AND NOT EXISTS (SELECT 1 FROM pg_trigger WHERE tgrelid = to_regclass(tablename) AND tgname = 'oml_fence') ORDER BY 1",
                row => row.GetString(0),
                Token
            );

        Assert.Equal(
            [
                "oml_migration",
                "orleansmembershiptable",
                "orleansmembershipversiontable",
                "orleansquery",
            ],
            unguarded
        );
    }

    [Theory]
    [InlineData("model")]
    [InlineData("17")]
    public async Task An_activation_cannot_write_once_its_successor_has_read(string key)
    {
        await using var silo = await TestSilo.StartAsync("a", Db.Options);
        var storage = silo.Host.Services.GetRequiredKeyedService<IGrainStorage>("oml");
        var id = GrainId.Create("probe", key);
        var old = new GrainState<ProbeState>(new ProbeState("one"));
        await storage.WriteStateAsync("probe", id, old, Token);

        var successor = new GrainState<ProbeState>();
        await storage.ReadStateAsync("probe", id, successor, Token);

        await Assert.ThrowsAsync<InconsistentStateException>(() =>
            storage.WriteStateAsync("probe", id, old, Token)
        );
        Assert.Equal("one", successor.State?.Value);
        await storage.WriteStateAsync("probe", id, successor, Token);
    }

    [Fact]
    public async Task A_dead_silo_cannot_create_change_or_claim_a_state()
    {
        await using var zombie = await TestSilo.StartAsync("a", Db.Options);
        await using var successor = Db.BuildSilo(2);
        await zombie.Grain("old").SetAsync("one", Token);
        await zombie.Grain("new").GetAsync(Token);

        await FenceAsync(successor, zombie.Host.Services);

        await Assert.ThrowsAnyAsync<Exception>(() => zombie.Grain("old").SetAsync("two", Token));
        await Assert.ThrowsAnyAsync<Exception>(() => zombie.Grain("new").SetAsync("two", Token));
        var storage = zombie.Host.Services.GetRequiredKeyedService<IGrainStorage>("oml");
        var claim = await Assert.ThrowsAsync<OrleansException>(() =>
            storage.ReadStateAsync(
                "probe",
                zombie.Grain("old").GetGrainId(),
                new GrainState<ProbeState>(),
                Token
            )
        );
        Assert.IsAssignableFrom<DbException>(claim.InnerException);
        Assert.Equal(
            1L,
            await Get<Database>()
                .ScalarAsync("test", "SELECT sum(Version) FROM OrleansStorage", Token)
        );
    }

    private static Task FenceAsync(IServiceProvider by, IServiceProvider silo) =>
        by.GetRequiredService<ISiloFence>()
            .FenceAsync(
                [silo.GetRequiredService<ILocalSiloDetails>().SiloAddress.ToParsableString()],
                Token
            );

    private static Task WriteAsync(IServiceProvider silo, string key) =>
        silo.GetRequiredService<ICatalog>()
            .UpsertAsync(new(CatalogKinds.Model, key, "", DateTimeOffset.UnixEpoch, "{}"), Token);
}
