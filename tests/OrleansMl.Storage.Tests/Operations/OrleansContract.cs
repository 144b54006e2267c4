using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Runtime;
using Orleans.Storage;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>Real silos whose membership, state and reminders are in our tables.</summary>
public abstract class OrleansContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    [Fact]
    public async Task State_outlives_the_silo_and_holds_no_type_names()
    {
        await using (var silo = await StartAsync("a"))
            await silo.Grain("g").SetAsync("one", Token);

        await using var second = await StartAsync("b");

        Assert.Equal("one", await second.Grain("g").GetAsync(Token));
        var payload = await ScalarAsync("SELECT PayloadBinary FROM OrleansStorage");
        Assert.Equal("{\"value\":\"one\"}", System.Text.Encoding.UTF8.GetString((byte[])payload!));
    }

    [Fact]
    public async Task A_write_over_a_state_that_changed_meanwhile_is_inconsistent()
    {
        await using var silo = await StartAsync("a");
        await silo.Grain("g").SetAsync("one", Token);
        await RunAsync("UPDATE OrleansStorage SET Version = Version + 1");

        await Assert.ThrowsAsync<InconsistentStateException>(() =>
            silo.Grain("g").SetAsync("two", Token)
        );

        // The activation was ended by the conflict; the next one reads what is there.
        Assert.Equal("one", await silo.Grain("g").GetAsync(Token));
        await silo.Grain("g").SetAsync("three", Token);
        Assert.Equal("three", await silo.Grain("g").GetAsync(Token));
    }

    [Fact]
    public async Task The_message_of_a_failed_read_or_write_has_the_cause_but_no_stack_trace()
    {
        await using var silo = await StartAsync("a");
        await silo.Grain("g").SetAsync("one", Token);
        await RunAsync("ALTER TABLE OrleansStorage RENAME TO elsewhere");

        var write = await Assert.ThrowsAsync<OrleansException>(() =>
            silo.Grain("g").SetAsync("two", Token)
        );
        var read = await Assert.ThrowsAsync<OrleansException>(() =>
            silo.Grain("h").GetAsync(Token)
        );

        foreach (var error in new[] { write, read })
        {
            Assert.Contains("OrleansStorage", error.Message, StringComparison.OrdinalIgnoreCase);
            Assert.DoesNotContain("   at ", error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Of_two_first_writes_of_one_state_one_is_inconsistent()
    {
        await using var silo = await StartAsync("a");
        var storage = silo.Host.Services.GetRequiredKeyedService<IGrainStorage>("oml");
        var id = GrainId.Create("probe", "raced");

        var outcomes = await Task.WhenAll(
            Enumerable
                .Range(0, 8)
                .Select(i =>
                    Task.Run(
                        async () =>
                        {
                            var state = new GrainState<ProbeState>(new ProbeState($"{i}"));
                            try
                            {
                                await storage.WriteStateAsync("probe", id, state, Token);
                                return true;
                            }
                            catch (InconsistentStateException)
                            {
                                return false;
                            }
                        },
                        Token
                    )
                )
        );

        Assert.Single(outcomes, written => written);
    }

    [Fact]
    public async Task Cleared_state_reads_as_none_and_can_be_written_again()
    {
        await using var silo = await StartAsync("a");
        await silo.Grain("g").SetAsync("one", Token);
        await silo.Grain("g").ClearAsync(Token);
        Assert.Equal("", await silo.Grain("g").GetAsync(Token));

        await silo.Grain("g").SetAsync("two", Token);

        Assert.Equal("two", await silo.Grain("g").GetAsync(Token));
        Assert.Equal(1L, await ScalarAsync("SELECT count(*) FROM OrleansStorage"));
    }

    [Fact]
    public async Task Spellings_of_one_number_have_their_own_state_and_released_state_stays_with_its_name()
    {
        await using var silo = await StartAsync("a");
        var released = silo.Host.Services.GetRequiredKeyedService<IGrainStorage>("ado-net");
        var storage = silo.Host.Services.GetRequiredKeyedService<IGrainStorage>("oml");
        await WriteAsync(released, "model-serving", "012");
        await RunAsync(
            "INSERT INTO oml_catalogue (kind, key, status, created_ticks, summary) VALUES ('model', '012', '', 0, '{}')"
        );
        string[] names = ["12", "007", "7", "beef", "0beef", "00", "0"];

        foreach (var name in names)
        {
            Assert.Null(await ReadAsync(storage, "model", name));
            await WriteAsync(storage, "model", name);
        }

        foreach (var name in names)
            Assert.Equal(name, await ReadAsync(storage, "model", name));
        Assert.Null(await ReadAsync(storage, "model-serving", "12"));
        Assert.Equal("012", await ReadAsync(storage, "model-serving", "012"));
        Assert.Equal("007", await ReadAsync(released, "model", "007"));

        static Task WriteAsync(IGrainStorage storage, string state, string key) =>
            storage.WriteStateAsync(
                state,
                GrainId.Create("probe", key),
                new GrainState<ProbeState>(new ProbeState(key)),
                Token
            );

        static async Task<string?> ReadAsync(IGrainStorage storage, string state, string key)
        {
            var read = new GrainState<ProbeState>();
            await storage.ReadStateAsync(state, GrainId.Create("probe", key), read, Token);
            return read.RecordExists ? read.State?.Value : null;
        }
    }

    [Fact]
    public async Task A_reminder_is_registered_changed_found_and_removed()
    {
        await using var silo = await StartAsync("a");
        var table = silo.Host.Services.GetRequiredService<IReminderTable>();
        var grain = silo.Grain("g");
        await grain.RemindAsync(TimeSpan.FromHours(2), Token);
        await grain.RemindAsync(TimeSpan.FromDays(40), Token);
        await silo.Grain("h").RemindAsync(TimeSpan.FromHours(1), Token);

        var row = await table.ReadRow(grain.GetGrainId(), "probe", Token);
        Assert.Equal(TimeSpan.FromDays(40), row?.Period);
        Assert.Single((await table.ReadRows(grain.GetGrainId(), Token)).Reminders);
        var hash = grain.GetGrainId().GetUniformHashCode();
        Assert.Single((await table.ReadRows(hash - 1, hash, Token)).Reminders);
        Assert.Equal(2, (await table.ReadRows(hash, hash, Token)).Reminders.Count);

        Assert.False(await table.RemoveRow(grain.GetGrainId(), "probe", "77", Token));
        await grain.ForgetAsync(Token);
        Assert.Null(await table.ReadRow(grain.GetGrainId(), "probe", Token));
    }

    [Fact]
    public async Task Grouped_writes_produce_the_rows_of_the_providers_of_Orleans()
    {
        await using var silo = await StartAsync("a");
        var services = silo.Host.Services;
        var orleans = services.GetRequiredKeyedService<IGrainStorage>("ado-net");
        var database = services.GetRequiredService<IOrleansDatabase>();
        // Without a provider to fall back on, a write succeeds only in a group.
        var alone = database.GroupWrites(null!, new ContractsGrainStorageSerializer(), "test");
        var withFallback = services.GetRequiredKeyedService<IGrainStorage>("oml");

        await Task.WhenAll([
            .. ((string[])["shop.orders@3", "größe/😀", "k+b", "x"]).Select(key =>
                WriteAsync(alone, key)
            ),
            .. ((string[])["17", "beef", "a+b", "-1", $"{Guid.NewGuid():N}"]).Select(key =>
                WriteAsync(withFallback, key)
            ),
        ]);

        var grain = GrainId.Create("probe", "reminded");
        var (start, period) = (Today.AddDays(9).AddMilliseconds(125), TimeSpan.FromDays(40));
        var etag = await database.TryAddReminderAsync("test", grain, "probe", start, period);
        Assert.Null(await database.TryAddReminderAsync("test", grain, "probe", Today, period));
        var table = services.GetRequiredService<IReminderTable>();
        var hash = grain.GetUniformHashCode();
        var row = Assert.Single((await table.ReadRows(hash - 1, hash, Token)).Reminders);
        Assert.Equal(
            (grain, start, period, etag),
            (row.GrainId, row.StartAt, row.Period, row.ETag)
        );

        async Task WriteAsync(IGrainStorage grouped, string key)
        {
            var id = GrainId.Create("probe", key);
            var state = new GrainState<ProbeState>(new ProbeState("first"));
            await grouped.WriteStateAsync("probe", id, state, Token);
            await orleans.WriteStateAsync("probe", id, state, Token);
            state.State = new ProbeState(key);
            await grouped.WriteStateAsync("probe", id, state, Token);

            var read = new GrainState<ProbeState>();
            await orleans.ReadStateAsync("probe", id, read, Token);
            // On PostgreSQL, the read claims the state.
            var claimed = Db.Options.Database.Provider == DatabaseProvider.PostgreSql ? "4" : "3";
            Assert.Equal((key, claimed, "3"), (read.State?.Value, read.ETag, state.ETag));
            var versioned = (IVersionedGrainStorage)withFallback;
            Assert.Equal(claimed, await versioned.ReadETagAsync<ProbeState>("probe", id, Token));
            Assert.Null(await versioned.ReadETagAsync<ProbeState>("other", id, Token));
        }
    }

    [Fact]
    public async Task A_grouped_statement_that_fails_does_not_fail_or_repeat_the_others()
    {
        await RunAsync("CREATE TABLE numbers (n integer NOT NULL CHECK (n <> 13))");

        var writes = Enumerable
            .Range(0, 40)
            .Select(n =>
                Db.Get<Database>()
                    .RunGroupedAsync("test", "INSERT INTO numbers (n) VALUES (@n)", Token, ("n", n))
            )
            .ToList();

        await Assert.ThrowsAnyAsync<System.Data.Common.DbException>(() => writes[13]);
        writes.RemoveAt(13);
        Assert.All(await Task.WhenAll(writes), changed => Assert.Equal(1, changed));
        Assert.Equal(39L, await ScalarAsync("SELECT count(*) FROM numbers"));
    }

    [Fact]
    public async Task Two_silos_find_each_other_and_a_stopped_one_leaves_the_view()
    {
        await using var first = await StartAsync("a");
        await using (await StartAsync("b"))
        {
            Assert.Equal(2, (await first.HostsAsync()).Count);
        }

        Assert.Single(await first.HostsAsync());
        Assert.Equal(
            1L,
            await ScalarAsync("SELECT count(*) FROM OrleansMembershipTable WHERE Status = 3")
        );
    }

    [Fact]
    public async Task Membership_changes_row_and_version_together_or_not_at_all()
    {
        await using var silo = await StartAsync("a");
        var table = silo.Host.Services.GetRequiredService<IMembershipTable>();
        var before = await table.ReadAllAsync(Token);
        var entry = Entry(1);

        Assert.True(await table.InsertRowAsync(entry, before.Version.Next(), Token));
        var inserted = await table.ReadAllAsync(Token);
        Assert.Equal(before.Version.Version + 1, inserted.Version.Version);
        Assert.False(await table.InsertRowAsync(Entry(2), before.Version.Next(), Token));
        Assert.False(await table.InsertRowAsync(entry, inserted.Version.Next(), Token));
        Assert.False(
            await table.UpdateRowAsync(
                entry,
                before.Version.VersionEtag,
                before.Version.Next(),
                Token
            )
        );
        Assert.False(
            await table.UpdateRowAsync(
                Entry(3),
                inserted.Version.VersionEtag,
                inserted.Version.Next(),
                Token
            )
        );
        var unchanged = await table.ReadAllAsync(Token);
        Assert.Equal(inserted.Version.VersionEtag, unchanged.Version.VersionEtag);
        Assert.Equal(2, unchanged.Members.Count);

        entry.Status = SiloStatus.Dead;
        entry.AddSuspector(Entry(4).SiloAddress, entry.StartTime);
        Assert.True(
            await table.UpdateRowAsync(
                entry,
                inserted.Version.VersionEtag,
                inserted.Version.Next(),
                Token
            )
        );
        var row = await table.ReadRowAsync(entry.SiloAddress, Token);
        Assert.Equal(SiloStatus.Dead, row.Members[0].Item1.Status);
        Assert.Single(row.Members[0].Item1.SuspectTimes!);
        Assert.Equal(inserted.Version.Version + 1, row.Version.Version);
    }

    [Fact]
    public async Task A_heartbeat_keeps_the_version_and_a_cleanup_removes_only_old_dead_silos()
    {
        await using var silo = await StartAsync("a");
        var table = silo.Host.Services.GetRequiredService<IMembershipTable>();
        var dead = Entry(1);
        await table.InsertRowAsync(dead, (await table.ReadAllAsync(Token)).Version.Next(), Token);
        dead.Status = SiloStatus.Dead;
        var joined = (await table.ReadAllAsync(Token)).Version;
        Assert.True(await table.UpdateRowAsync(dead, joined.VersionEtag, joined.Next(), Token));
        var stuck = Entry(2);
        await table.InsertRowAsync(stuck, (await table.ReadAllAsync(Token)).Version.Next(), Token);
        var version = (await table.ReadAllAsync(Token)).Version.Version;

        stuck.IAmAliveTime = stuck.IAmAliveTime.AddSeconds(7);
        await table.UpdateIAmAliveAsync(stuck, Token);
        await table.CleanupDefunctSiloEntriesAsync(
            new DateTimeOffset(stuck.IAmAliveTime.AddHours(1), TimeSpan.Zero),
            Token
        );

        var after = await table.ReadAllAsync(Token);
        Assert.Equal(version, after.Version.Version);
        Assert.DoesNotContain(after.Members, m => m.Item1.SiloAddress.Equals(dead.SiloAddress));
        var kept = Assert.Single(after.Members, m => m.Item1.SiloAddress.Equals(stuck.SiloAddress));
        Assert.Equal(stuck.IAmAliveTime, kept.Item1.IAmAliveTime);
    }

    // Silos automatically delete dead members from earlier weeks.
    private static readonly DateTime Today = TimeProvider.System.GetUtcNow().UtcDateTime.Date;

    private static MembershipEntry Entry(int generation) =>
        new()
        {
            SiloAddress = SiloAddress.New(IPAddress.Loopback, 4000 + generation, generation),
            SiloName = $"silo-{generation}",
            HostName = "host",
            Status = SiloStatus.Joining,
            ProxyPort = 0,
            StartTime = Today,
            IAmAliveTime = Today.AddSeconds(1),
        };

    private Task<int> RunAsync(string sql) =>
        Db.Get<Database>().ExecuteAsync("test", (c, token) => c.RunAsync(sql, token), Token);

    private Task<object?> ScalarAsync(string sql) =>
        Db.Get<Database>().ExecuteAsync("test", (c, token) => c.ScalarAsync(sql, token), Token);

    private Task<TestSilo> StartAsync(string name) => TestSilo.StartAsync(name, Db.Options);
}
