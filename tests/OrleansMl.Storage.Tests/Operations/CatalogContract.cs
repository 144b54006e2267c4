using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Operations;

public abstract class CatalogContract(DatabaseProvider? provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private static readonly DateTimeOffset Start = new(
        2026,
        1,
        1,
        12,
        0,
        0,
        123,
        456,
        TimeSpan.Zero
    );

    private ICatalog Catalog => Get<ICatalog>();

    [Fact]
    public async Task A_row_reads_as_it_was_written_to_the_tick()
    {
        var entry = new CatalogEntry(
            CatalogKinds.Model,
            "churn",
            "",
            Start.AddTicks(7),
            "{\"text\":\"ü ' \\\" ☃\"}"
        );

        await Catalog.UpsertAsync(entry, Token);

        Assert.Equal(
            [entry],
            await Catalog.ListAsync(new CatalogQuery(CatalogKinds.Model, []), Token)
        );
    }

    [Theory]
    [InlineData("a", "a.x@1 b.lent@2")]
    [InlineData("default", "a ab.x b.lent@2 x@1")]
    public async Task A_filter_lists_and_counts_own_and_shared_names(
        string project,
        string expected
    )
    {
        foreach (var key in "a a.x@1 ab.x b.lent@2 b.lent2@1 b.x x@1".Split(' '))
            await Catalog.UpsertAsync(Run(key, "queued", 0), Token);
        var names = new NameFilter(
            new HashSet<string> { project },
            new HashSet<string> { "a", "b" },
            new HashSet<string> { "b.lent" }
        );

        var query = new CatalogQuery(CatalogKinds.TrainingRun, []) { Names = names };
        var rows = await Catalog.ListAsync(query, Token);
        var counts = await Catalog.CountAsync(CatalogKinds.TrainingRun, names, Token);

        Assert.Equal(
            expected.Split(' '),
            rows.Select(row => row.Key).Order(StringComparer.Ordinal)
        );
        Assert.Equal(rows.Count, counts["queued"]);
    }

    [Fact]
    public async Task A_later_row_with_the_same_key_replaces_the_first()
    {
        await Catalog.UpsertAsync(Run("a", "queued", 0), Token);
        await Catalog.UpsertAsync(Run("a", "running", 1), Token);

        Assert.Equal(
            [Run("a", "running", 1)],
            await Catalog.ListAsync(new CatalogQuery(CatalogKinds.TrainingRun, []), Token)
        );
    }

    [Fact]
    public async Task Pages_are_newest_first_and_meet_without_a_gap()
    {
        for (var i = 0; i < 25; i++)
            await Catalog.UpsertAsync(Run($"run-{i:00}", "queued", i / 5), Token);

        var pages = new List<CatalogEntry>();
        for (var offset = 0; offset < 30; offset += 10)
            pages.AddRange(
                await Catalog.ListAsync(
                    new CatalogQuery(CatalogKinds.TrainingRun, [], Offset: offset, Limit: 10),
                    Token
                )
            );

        Assert.Equal(
            Enumerable.Range(0, 25).Reverse().Select(i => $"run-{i:00}"),
            pages.Select(entry => entry.Key)
        );
    }

    [Fact]
    public async Task Status_prefix_and_kind_filter_together()
    {
        await Catalog.UpsertAsync(Run("nightly-1", "queued", 0), Token);
        await Catalog.UpsertAsync(Run("nightly-2", "failed", 1), Token);
        await Catalog.UpsertAsync(Run("nightly-3", "running", 2), Token);
        await Catalog.UpsertAsync(Run("nightlz", "queued", 3), Token);
        await Catalog.UpsertAsync(Run("night", "queued", 4), Token);
        await Catalog.UpsertAsync(
            new CatalogEntry(CatalogKinds.Model, "nightly-1", "queued", Start, "{}"),
            Token
        );

        var found = await Catalog.ListAsync(
            new CatalogQuery(CatalogKinds.TrainingRun, ["queued", "running"], "nightly-"),
            Token
        );

        Assert.Equal(["nightly-3", "nightly-1"], found.Select(entry => entry.Key));
    }

    [Theory]
    [InlineData("a_")]
    [InlineData("a%")]
    [InlineData("a'")]
    public async Task A_prefix_is_text_not_a_pattern(string prefix)
    {
        await Catalog.UpsertAsync(Run("ab", "queued", 0), Token);
        await Catalog.UpsertAsync(Run(prefix + "1", "queued", 0), Token);

        var found = await Catalog.ListAsync(
            new CatalogQuery(CatalogKinds.TrainingRun, [], prefix),
            Token
        );

        Assert.Equal([prefix + "1"], found.Select(entry => entry.Key));
    }

    [Fact]
    public async Task Words_are_found_literally_in_any_case_and_the_shortest_key_comes_first()
    {
        await Catalog.UpsertAsync(Run("Churn_v2", "queued", 0), Token);
        await Catalog.UpsertAsync(Run("shop.churn_v2-old", "queued", 1), Token);
        await Catalog.UpsertAsync(Run("churn-v2", "queued", 2), Token);
        await Catalog.UpsertAsync(
            Run("a_v2", "queued", 3) with
            {
                Summary = """{"name":"churn"}""",
            },
            Token
        );
        var query = new CatalogQuery(CatalogKinds.TrainingRun, []) { Words = ["_V2", "churn"] };

        var byKey = await Catalog.ListAsync(query, Token);
        var bySummary = await Catalog.ListAsync(query with { SearchesSummary = true }, Token);

        Assert.Equal(["Churn_v2", "shop.churn_v2-old"], byKey.Select(entry => entry.Key));
        Assert.Equal(
            ["a_v2", "Churn_v2", "shop.churn_v2-old"],
            bySummary.Select(entry => entry.Key)
        );
    }

    [Fact]
    public async Task Counts_are_by_status_and_follow_removal()
    {
        await Catalog.UpsertAsync(Run("a", "queued", 0), Token);
        await Catalog.UpsertAsync(Run("b", "queued", 0), Token);
        await Catalog.UpsertAsync(Run("c", "failed", 0), Token);
        await Catalog.RemoveAsync(CatalogKinds.TrainingRun, "b", Token);
        await Catalog.RemoveAsync(CatalogKinds.TrainingRun, "unknown", Token);

        var counts = await Catalog.CountAsync(CatalogKinds.TrainingRun, Token);

        Assert.Equal(
            new Dictionary<string, long> { ["queued"] = 1, ["failed"] = 1 },
            counts.OrderBy(pair => pair.Key).Reverse().ToDictionary()
        );
        Assert.Empty(await Catalog.CountAsync(CatalogKinds.Dataset, Token));
    }

    [Fact]
    public async Task A_summary_over_the_limit_is_rejected_naming_sizes()
    {
        var error = await Assert.ThrowsAsync<InvalidInputException>(() =>
            Catalog.UpsertAsync(
                Run("a", "queued", 0) with
                {
                    Summary = new string('ü', 9000),
                },
                Token
            )
        );

        Assert.Contains("18000 bytes", error.Message, StringComparison.Ordinal);
        Assert.Contains("16384", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 1001)]
    [InlineData(-1, 10)]
    public async Task A_page_out_of_bounds_is_rejected(int offset, int limit)
    {
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            Catalog.ListAsync(
                new CatalogQuery(CatalogKinds.Model, [], Offset: offset, Limit: limit),
                Token
            )
        );
    }

    private static CatalogEntry Run(string key, string status, int minute) =>
        new(CatalogKinds.TrainingRun, key, status, Start.AddMinutes(minute), "{}");
}
