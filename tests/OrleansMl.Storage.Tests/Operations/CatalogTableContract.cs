using OrleansMl.Core.Operations;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

/// <summary>Additional contract tests for database-backed catalogs.</summary>
public abstract class CatalogTableContract(DatabaseProvider provider, PostgresServer postgres)
    : CatalogContract(provider, postgres)
{
    [Fact]
    public async Task A_changed_run_or_search_stays_queued_until_its_latest_state_is_copied()
    {
        var queue = Get<IMirrorQueue>();
        var claim = TimeSpan.FromHours(1);
        await WriteAsync(CatalogKinds.Work, """{"kind":"trial"}""");
        Assert.Empty(await queue.ListAsync(10, Token));

        await WriteAsync(CatalogKinds.TrainingRun, """{"step":1}""");
        var first = Assert.Single(await queue.ListAsync(10, Token));
        Assert.True(await queue.ClaimAsync(first, claim, Token));
        Assert.False(await queue.ClaimAsync(first, claim, Token));

        await WriteAsync(CatalogKinds.TrainingRun, """{"step":2}""");
        Assert.Empty(await queue.ListAsync(10, Token));
        await queue.CompleteAsync(first, Token);

        // A claim that has expired is what a crashed silo leaves behind.
        var second = Assert.Single(await queue.ListAsync(10, Token));
        Assert.True(await queue.ClaimAsync(second, TimeSpan.Zero, Token));
        Assert.True(await queue.ClaimAsync(second, claim, Token));
        await queue.CompleteAsync(second, Token);

        await WriteAsync(CatalogKinds.TrainingRun, """{"step":2}""");
        await WriteAsync(CatalogKinds.Work, """{"kind":"search"}""");
        Assert.Equal(CatalogKinds.Work, Assert.Single(await queue.ListAsync(10, Token)).Kind);

        Task WriteAsync(string kind, string summary) =>
            Get<ICatalog>()
                .UpsertAsync(
                    new CatalogEntry(kind, "a", "", DateTimeOffset.UnixEpoch, summary),
                    Token
                );
    }

    [Fact]
    public async Task Counting_many_rows_reads_the_index_alone()
    {
        await Db.Get<Database>()
            .TransactAsync(
                "fill",
                async (connection, token) =>
                {
                    for (var i = 0; i < 4000; i++)
                        await connection.RunAsync(
                            "INSERT INTO oml_catalogue VALUES (@kind, @key, @status, @ticks, '{}')",
                            token,
                            ("kind", i % 2 == 0 ? "training-run" : "model-version"),
                            ("key", $"k-{i}"),
                            ("status", $"s-{i % 7}"),
                            ("ticks", (long)i)
                        );
                    return 0;
                },
                Token
            );

        var counts = await Get<ICatalog>().CountAsync(CatalogKinds.TrainingRun, Token);

        Assert.Equal(2000, counts.Values.Sum());
        Assert.Contains(
            "oml_catalogue_by_status",
            await ExplainCountAsync(),
            StringComparison.OrdinalIgnoreCase
        );
    }

    protected abstract Task<string> ExplainCountAsync();
}
