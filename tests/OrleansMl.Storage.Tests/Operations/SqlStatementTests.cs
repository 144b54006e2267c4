using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

public sealed class SqlStatementTests(PostgresServer postgres)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(DatabaseProvider.Sqlite)]
    [InlineData(DatabaseProvider.PostgreSql)]
    public async Task A_batch_inserts_updates_and_returns_rows_from_arrays(
        DatabaseProvider provider
    )
    {
        await using var test = await TestDatabase.CreateAsync(provider, postgres, migrate: false);
        var database = test.Get<Database>();
        await using var connection = await database.OpenAsync(Token);
        await connection.RunAsync(
            "CREATE TABLE t (id text PRIMARY KEY, v double precision, b bytea)",
            Token
        );
        string[] ids = ["a", "b", "a"];
        double?[] values = [1.5, null, 3];
        byte[]?[] bytes =
        [
            [1, 2],
            null,
            [],
        ];
        List<string> read = [];

        var changed = await database.RunBatchAsync(
            connection,
            [
                new("INSERT INTO t SELECT id, v, b FROM @rows WHERE true ON CONFLICT DO NOTHING")
                {
                    Rows = [("id", ids), ("v", values), ("b", bytes)],
                },
                new(
                    "UPDATE t SET v = @v FROM @rows WHERE t.id = given.wanted AND t.v IS NULL RETURNING id",
                    ("v", 2.5)
                )
                {
                    Rows = [("wanted", ids)],
                    OnRow = row => read.Add(row.GetString(0)),
                },
                new("DELETE FROM t WHERE id IN (SELECT wanted FROM @rows)")
                {
                    Rows = [("wanted", Array.Empty<string>())],
                },
                new("SELECT id || ' ' || v || ' ' || coalesce(length(b), -1) FROM t ORDER BY id")
                {
                    OnRow = row => read.Add(row.GetString(0)),
                },
            ],
            Token
        );

        Assert.Equal([2, 1, 0, 0], changed);
        Assert.Equal(["b", "a 1.5 2", "b 2.5 -1"], read);
        if (provider == DatabaseProvider.PostgreSql)
            Assert.Equal(
                4L,
                await connection.ScalarAsync("SELECT count(*) FROM pg_prepared_statements", Token)
            );
    }
}
