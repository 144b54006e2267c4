using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

public sealed partial class UpgradeTests(PostgresServer postgres)
{
    /// <summary>The last migration of release 0.8.0.</summary>
    private const int PreviousRelease = 123;

    private const string Join =
        "INSERT INTO OrleansMembershipVersionTable (DeploymentId) VALUES ('old'); INSERT INTO OrleansMembershipTable (DeploymentId, Address, Port, Generation, SiloName, HostName, Status, ProxyPort, StartTime, IAmAliveTime) VALUES ('old', '127.0.0.1', 1, 1, 'silo-1', 'here', 3, 0, '2026-01-01', '2026-01-01')";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Silos_of_the_last_release_work_with_a_newer_schema_until_the_upgrade_is_finished()
    {
        await using var db = await TestDatabase.CreateAsync(
            DatabaseProvider.PostgreSql,
            postgres,
            migrate: false
        );
        var released = SqlResources.Migrations("PostgreSql");
        var last = Migrator(db, released);
        var next = Migrator(
            db,
            [
                .. released,
                new(900, "more", false, "CREATE TABLE more (id integer)", "a"),
                new(901, "fewer", true, "DROP TABLE more", "b"),
            ]
        );
        await last.MigrateAsync(Token);
        Assert.False(await last.IsOpenAsync(Token));

        Assert.Equal(1, await next.MigrateAsync(Token));
        Assert.True(await next.IsOpenAsync(Token));
        // Roll back, and upgrade again.
        Assert.Equal(0, await last.MigrateAsync(Token));
        Assert.Equal(0, await next.MigrateAsync(Token));
        Assert.True(await next.IsOpenAsync(Token));

        await next.FinishAsync(Token);

        Assert.False(await next.IsOpenAsync(Token));
        Assert.Equal(0, await next.MigrateAsync(Token));
        var rejected = await Assert.ThrowsAsync<ConflictException>(() => last.MigrateAsync(Token));
        Assert.Contains("schema version 90", rejected.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(40, null)]
    [InlineData(59, null)]
    [InlineData(40, 59)]
    [InlineData(105, null)]
    [InlineData(112, 123)]
    public async Task Older_silos_and_unfinished_upgrades_need_a_full_stop(int finished, int? open)
    {
        await using var db = await TestDatabase.CreateAsync(
            DatabaseProvider.PostgreSql,
            postgres,
            migrate: false
        );
        await CreateOldSchemaAsync(db, finished, open);
        var current = db.Get<DatabaseMigrator>();
        var before = await ReadVersionsAsync(db);
        await RunAsync(db, Join);

        var migration = current.MigrateAsync(TimeSpan.FromMinutes(1), Token);
        while (!migration.IsCompleted)
            await RunAsync(
                db,
                "UPDATE OrleansMembershipTable SET IAmAliveTime = clock_timestamp()"
            );

        var conflict = await Assert.ThrowsAsync<ConflictException>(() => migration);
        Assert.Contains("stop all silos", conflict.Message, StringComparison.Ordinal);
        Assert.Equal(before, await ReadVersionsAsync(db));

        // The silo was killed, so it is still listed as active.
        await current.MigrateAsync(TimeSpan.FromSeconds(1), Token);

        Assert.False(await current.IsOpenAsync(Token));
        Assert.Equal(
            SqlResources.Migrations("PostgreSql").Select(applied => applied.Version),
            await ReadVersionsAsync(db)
        );
    }

    [Fact]
    public async Task A_silo_joins_the_previous_release_without_waiting_for_its_silos_to_stop()
    {
        await using var db = await TestDatabase.CreateAsync(
            DatabaseProvider.PostgreSql,
            postgres,
            migrate: false
        );
        var previous = Migrator(db, UpTo(PreviousRelease));
        await previous.MigrateAsync(Token);
        await RunAsync(db, Join);
        var current = db.Get<DatabaseMigrator>();

        await current.MigrateAsync(Token);

        Assert.True(await current.IsOpenAsync(Token));
        Assert.Equal(0, await previous.MigrateAsync(Token));
        await current.FinishAsync(Token);
        await Assert.ThrowsAsync<ConflictException>(() => previous.MigrateAsync(Token));
    }

    [Fact]
    public async Task An_embedded_database_has_no_silos_of_another_release()
    {
        await using var db = await TestDatabase.CreateAsync(DatabaseProvider.Sqlite, postgres);
        var next = Migrator(
            db,
            [
                .. SqlResources.Migrations("Sqlite"),
                new(900, "more", true, "CREATE TABLE more (id integer)", "a"),
            ]
        );

        Assert.Equal(1, await next.MigrateAsync(Token));
        Assert.False(await next.IsOpenAsync(Token));
    }

    [Theory]
    [InlineData("PostgreSql", "27b0ab50b7d4d4ea")]
    [InlineData("Sqlite", "093384f7d5307c97")]
    public void Released_migrations_are_unchanged(string folder, string expected)
    {
        var digests = SqlResources
            .Migrations(folder)
            .Where(migration => migration.Version <= PreviousRelease)
            .Select(migration => migration.Sha256);

        var digest = SHA256.HashData(Encoding.ASCII.GetBytes(string.Join(' ', digests)));

        Assert.Equal(expected, Convert.ToHexStringLower(digest)[..16]);
    }

    /// <summary>Changes that would break the previous release belong in NNNN-name.finish.sql.</summary>
    [Theory]
    [InlineData("PostgreSql")]
    [InlineData("Sqlite")]
    public void Migrations_since_the_last_release_only_add(string folder)
    {
        foreach (var migration in SqlResources.Migrations(folder))
        {
            if (migration.Version <= PreviousRelease || migration.Finishing)
                continue;
            foreach (var statement in Statements(RemoveHarmlessTriggers(migration.Sql)))
                Assert.True(
                    Adding().IsMatch(statement) || ConcernsOwnTable(migration, statement),
                    $"{migration.Version:0000}-{migration.Name}: the last release may not work beside '{statement}'."
                );
        }
    }

    [Theory]
    [InlineData("ALTER TABLE a ADD COLUMN b integer NOT NULL", false)]
    [InlineData("ALTER TABLE a ADD COLUMN b integer NOT NULL DEFAULT 0", true)]
    [InlineData("ALTER TABLE a ADD COLUMN b integer", true)]
    [InlineData("ALTER TABLE a DROP COLUMN b", false)]
    [InlineData("ALTER TABLE a RENAME TO b", false)]
    [InlineData("CREATE UNIQUE INDEX c ON a (b)", false)]
    [InlineData("CREATE INDEX c ON a (b)", true)]
    [InlineData("UPDATE a SET b = 1", false)]
    public void A_statement_is_additive_if_the_last_release_still_works_with_it(
        string sql,
        bool adds
    ) => Assert.Equal(adds, Adding().IsMatch(sql));

    [Theory]
    [InlineData("INSERT INTO own VALUES (1)", true)]
    [InlineData("INSERT INTO old VALUES (1)", false)]
    [InlineData("INSERT INTO own VALUES (1); DELETE FROM old", false)]
    [InlineData("INSERT INTO own SELECT RAISE(ABORT, 'no')", false)]
    public void A_trigger_may_only_insert_into_a_table_of_its_migration(string body, bool isAllowed)
    {
        var sql = $"CREATE TABLE own (a); CREATE TRIGGER t AFTER INSERT ON old BEGIN {body}; END;";

        Assert.Equal(isAllowed, Statements(RemoveHarmlessTriggers(sql)).All(Adding().IsMatch));
    }

    /// <summary>Writes what one release, and optionally an unfinished upgrade to the next, left in the database.</summary>
    private static async Task CreateOldSchemaAsync(TestDatabase db, int finished, int? open)
    {
        var applied = UpTo(open ?? finished)
            .FindAll(migration => migration.Version <= finished || !migration.Finishing);
        await Migrator(db, applied).MigrateAsync(Token);
        await RunAsync(
            db,
            $"UPDATE oml_migration SET version = -version WHERE version > {finished}"
        );
    }

    private static List<SqlMigration> UpTo(int version) =>
        [.. SqlResources.Migrations("PostgreSql").Where(migration => migration.Version <= version)];

    private static Task<List<int>> ReadVersionsAsync(TestDatabase db) =>
        db.Get<Database>()
            .QueryAsync(
                "test",
                "SELECT version FROM oml_migration ORDER BY 1",
                row => row.GetInt32(0),
                Token
            );

    private static Task<int> RunAsync(TestDatabase db, string sql) =>
        db.Get<Database>()
            .ExecuteAsync("test", (connection, token) => connection.RunAsync(sql, token), Token);

    private static DatabaseMigrator Migrator(
        TestDatabase db,
        IReadOnlyList<SqlMigration> migrations
    ) =>
        new(
            db.Get<Database>(),
            TimeProvider.System,
            NullLogger<DatabaseMigrator>.Instance,
            migrations
        );

    // The last release does not know a table that the same migration creates.
    private static bool ConcernsOwnTable(SqlMigration migration, string statement) =>
        statement.Split(' ')
            is (["INSERT", "INTO", ..] or ["CREATE", "UNIQUE", "INDEX", _, "ON", ..])
                and var words
        && migration.Sql.Contains(
            $"CREATE TABLE {words[words[0] == "INSERT" ? 2 : 5]} (",
            StringComparison.Ordinal
        );

    // The last release does not notice a trigger that only inserts into the migration's own tables.
    private static string RemoveHarmlessTriggers(string sql)
    {
        bool IsHarmless(string statement) =>
            statement == "RETURN NULL"
            || (
                statement.Split(' ') is ["INSERT", "INTO", var table, ..]
                && sql.Contains($"CREATE TABLE {table} (", StringComparison.Ordinal)
                && !statement.Contains("RAISE", StringComparison.Ordinal)
            );

        return Trigger()
            .Replace(Comment().Replace(sql, ""), trigger =>
                Statements(trigger.Groups["body"].Value).All(IsHarmless) ? "" : trigger.Value
            );
    }

    private static string[] Statements(string sql) =>
        Comment()
            .Replace(sql, "")
            .Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    // PostgreSQL keeps a trigger's statements in a function, and SQLite in the trigger itself.
    [GeneratedRegex(
        @"CREATE (TRIGGER|FUNCTION)[^;]*?(EXECUTE FUNCTION \w+\(\)|BEGIN(?<body>.*?)END(\s*\$\$)?);",
        RegexOptions.Singleline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Trigger();

    [GeneratedRegex("--.*")]
    private static partial Regex Comment();

    [GeneratedRegex(
        @"^(CREATE TABLE|CREATE INDEX|ALTER TABLE \S+ ALTER COLUMN \S+ SET STORAGE \w+$|ALTER TABLE \S+ SET \(toast_tuple_target = \d+\)$|ALTER TABLE \S+ REPLICA IDENTITY FULL$|ALTER TABLE \S+ ADD COLUMN (?!.*NOT NULL(?!.*DEFAULT)))",
        RegexOptions.Singleline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Adding();
}
