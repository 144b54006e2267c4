using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using OrleansMl.Contracts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>What the administrator of an application's database may have set up.</summary>
public sealed class SharedDatabaseTests(PostgresServer postgres)
{
    private const string Ignoring = "ignore_startup_parameters = search_path, options";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_table_can_be_written_under_a_publication()
    {
        await using var db = await TestDatabase.CreateAsync(
            DatabaseProvider.PostgreSql,
            postgres,
            migrate: false
        );
        await QueryAsync(db, "CREATE PUBLICATION cdc FOR ALL TABLES");
        await db.Get<IDatabaseMigrator>().MigrateAsync(Token);

        var tables = await QueryAsync(db, "SELECT tablename::text FROM pg_publication_tables");

        Assert.Contains("orleansstorage", tables);
        foreach (var table in tables)
            await QueryAsync(db, $"DELETE FROM {table} WHERE false");
    }

    [Theory]
    [InlineData(
        "REVOKE INSERT ON oml_quality_prediction FROM CURRENT_USER",
        "oml_quality_prediction"
    )]
    [InlineData("ALTER TABLE OrleansStorage REPLICA IDENTITY DEFAULT", "replica identity")]
    [InlineData("CREATE PUBLICATION part FOR TABLE oml_place WHERE (place <> '')", "oml_place")]
    [InlineData("ALTER TABLE oml_migration RENAME TO other", "tables")]
    [InlineData("REVOKE UPDATE ON oml_audit FROM CURRENT_USER", null)]
    [InlineData("CREATE TABLE oml_audit_archive AS TABLE oml_audit", null)]
    public async Task The_health_check_finds_tables_that_reject_writes(string change, string? cause)
    {
        var server = new NpgsqlConnectionStringBuilder(await postgres.CreateDatabaseAsync());
        await using var administrator = await TestDatabase.OpenAsync(
            DatabaseProvider.PostgreSql,
            server.ConnectionString,
            migrate: false
        );
        server.Username = server.Database;
        await QueryAsync(
            administrator,
            $"CREATE ROLE {server.Username} LOGIN; ALTER DATABASE {server.Database} OWNER TO {server.Username}; CREATE PUBLICATION cdc FOR ALL TABLES"
        );
        await using var db = await TestDatabase.OpenAsync(
            DatabaseProvider.PostgreSql,
            server.ConnectionString
        );
        var health = db.Get<IDatabaseHealth>();
        Assert.True((await health.CheckAsync(Token)).Available);

        await QueryAsync(db, change);
        var status = await health.CheckAsync(Token);

        Assert.Equal(cause is null, status.Available);
        Assert.Contains(cause ?? "", status.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shop", "", true)]
    [InlineData("shop", "", false)]
    [InlineData("", ";Search Path=shop", true)]
    [InlineData("", ";Options=-c search_path=shop", true)]
    public async Task A_silo_does_not_start_in_another_schema_behind_a_pooler(
        string schema,
        string setting,
        bool hasSchema
    )
    {
        await using var db = await TestDatabase.CreateAsync(
            DatabaseProvider.PostgreSql,
            postgres,
            migrate: false
        );
        var options = db.Options.Database;
        await using var pooler = await PgBouncer.StartAsync(
            options.ConnectionString,
            "transaction",
            Ignoring
        );
        if (hasSchema)
            await QueryAsync(db, "CREATE SCHEMA shop");

        options.Schema = schema;
        options.ConnectionString = pooler.ConnectionString + setting;
        await using var silo = db.Build();
        var error = await Assert.ThrowsAsync<UnavailableException>(() =>
            silo.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token)
        );

        Assert.Contains("'public'", error.Message, StringComparison.Ordinal);
        Assert.Contains("SET search_path", error.Message, StringComparison.Ordinal);
        Assert.Empty(
            await QueryAsync(
                db,
                "SELECT tablename::text FROM pg_tables WHERE schemaname = 'public'"
            )
        );
    }

    [Fact]
    public async Task A_pooler_that_rejects_the_search_path_is_named_with_the_remedy()
    {
        await using var db = await TestDatabase.CreateAsync(
            DatabaseProvider.PostgreSql,
            postgres,
            migrate: false
        );
        await using var pooler = await PgBouncer.StartAsync(
            db.Options.Database.ConnectionString,
            "session"
        );
        db.Options.Database.Schema = "shop";
        db.Options.Database.ConnectionString = pooler.ConnectionString;
        await using var silo = db.Build();

        var error = await Assert.ThrowsAsync<UnavailableException>(() =>
            silo.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token)
        );

        Assert.Contains("ignore_startup_parameters", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"Shop's\"")]
    [InlineData("\"Shop's\", public")]
    public async Task A_default_search_path_leads_through_such_a_pooler_to_the_schema(string path)
    {
        var server = new NpgsqlConnectionStringBuilder(await postgres.CreateDatabaseAsync());
        await using var db = await TestDatabase.OpenAsync(
            DatabaseProvider.PostgreSql,
            server.ConnectionString,
            migrate: false
        );
        await QueryAsync(db, $"ALTER DATABASE {server.Database} SET search_path = {path}");
        await using var pooler = await PgBouncer.StartAsync(
            server.ConnectionString,
            "transaction",
            Ignoring
        );

        db.Options.Database.Schema = "Shop's";
        db.Options.Database.ConnectionString = pooler.ConnectionString;
        await using var silo = db.Build();
        await silo.GetRequiredService<IDatabaseMigrator>().MigrateAsync(Token);

        Assert.Equal(
            ["Shop's"],
            await QueryAsync(
                db,
                "SELECT schemaname::text FROM pg_tables WHERE tablename = 'orleansstorage'"
            )
        );
    }

    private static Task<List<string>> QueryAsync(TestDatabase db, string sql) =>
        db.Get<Database>().QueryAsync("test", sql, row => row.GetString(0), Token);
}
