using OrleansMl.Contracts.History;
using OrleansMl.Core.History;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.History;

public abstract class HistoryStoreContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private static readonly DateTimeOffset Start = new(2026, 3, 2, 12, 0, 30, TimeSpan.Zero);
    private int _sequence;

    private IHistoryStore Store => Get<IHistoryStore>();

    [Fact]
    public async Task Concurrent_and_repeated_batches_of_several_silos_are_each_added_once()
    {
        await Task.WhenAll(
            Enumerable
                .Range(0, 9)
                .Select(i => Batch("churn", Start) with { Writer = $"silo-{i % 3}", Sequence = 1 })
                .Select(batch => Task.Run(() => Store.AddAsync(batch, 10, Token), Token))
        );

        foreach (var range in Enum.GetValues<HistoryRange>())
        {
            var row = Assert.Single(
                await Store.ReadAsync(HistoryScope.Model, "churn", range, Start, Token)
            );
            Assert.Equal(3 * 5, row.ReadValues().Total(HistoryField.Requests));
            Assert.Equal(0.25, row.ReadValues().Mean(HistoryField.Drift, "größe\0"));
        }
    }

    [Fact]
    public async Task New_steps_overwrite_expired_ones_and_coarser_ranges_keep_their_sums()
    {
        foreach (var hour in new[] { 0, 1, 2 })
        {
            var end = Start.AddMinutes((60 * hour) + 59);
            var rows = Enumerable
                .Range(0, 60)
                .SelectMany(ago => Batch("churn", end.AddMinutes(-ago)).Rows);
            var merged = rows.GroupBy(row => (row.Range, row.Step))
                .Select(same => same.Aggregate((a, b) => a.Merge(b)));
            await Store.AddAsync(Batch("churn", end) with { Rows = [.. merged] }, 10, Token);
        }

        // A sample that arrives 63 minutes late has the slot of the newest step.
        var now = Start.AddMinutes(179);
        await Store.AddAsync(Batch("churn", now.AddMinutes(-63)) with { At = now }, 10, Token);

        Assert.Equal(61 * 5, await RequestsAsync(HistoryRange.Hour, now));
        Assert.Equal(181 * 5, await RequestsAsync(HistoryRange.Day, now));
        Assert.Equal(181 * 5, await RequestsAsync(HistoryRange.Month, now.AddDays(30)));
        Assert.Equal(0, await RequestsAsync(HistoryRange.Day, now.AddDays(2)));
        Assert.Equal(63 + 36 + 2, await CountRowsAsync());
    }

    [Fact]
    public async Task Successors_limits_and_expiry_remove_a_subject_with_all_its_rows()
    {
        await Get<ICatalog>().UpsertAsync(new(CatalogKinds.Model, "churn", "", Start, "{}"), Token);
        var found = await Store.FindModelsAsync(["churn", "gone"], Token);
        Assert.Equal(new("churn", Start.UtcTicks), Assert.Single(found));

        var later = Start.AddMinutes(10);
        await Store.AddAsync(Batch("churn", Start, generation: 1), 2, Token);
        await Store.AddAsync(Batch("churn", later, generation: 2), 2, Token);
        await Store.AddAsync(Batch("churn", later, generation: 1), 2, Token);
        Assert.Equal(5, await RequestsAsync(HistoryRange.Day, later));

        await Store.AddAsync(Batch("second", later.AddMinutes(1)), 2, Token);
        Assert.Equal(
            "third",
            Assert.Single(await Store.AddAsync(Batch("third", later), 2, Token)).Name
        );

        var idle = later.AddDays(2);
        Assert.Empty(await Store.AddAsync(Batch("third", idle), 2, Token));
        var kept = await Store.ReadAsync(HistoryScope.Model, null, HistoryRange.Month, idle, Token);
        Assert.Equal(["second", "third"], kept.Select(row => row.Subject.Name).Order());

        await Store.AddAsync(Batch("fourth", idle.AddDays(33)), 10, Token);
        Assert.Equal(1, await Store.CountAsync(HistoryScope.Model, Token));
        Assert.Equal(3, await CountRowsAsync());
    }

    private HistoryBatch Batch(string model, DateTimeOffset at, long generation = 1)
    {
        var values = new HistoryValues()
            .Count(HistoryField.Requests, 5)
            .Measure(HistoryField.Drift, 0.25, "größe\0");
        var sample = new HistorySample(HistoryScope.Model, model, at, at, values);
        return new(
            "silo",
            Interlocked.Increment(ref _sequence),
            at,
            [.. sample.ToRows(generation, at)]
        );
    }

    private async Task<double?> RequestsAsync(HistoryRange range, DateTimeOffset now) =>
        (await Store.ReadAsync(HistoryScope.Model, "churn", range, now, Token)).Sum(row =>
            row.ReadValues().Total(HistoryField.Requests)
        );

    private async Task<long> CountRowsAsync() =>
        (long)
            (
                await Get<Database>()
                    .ScalarAsync("count", "SELECT count(*) FROM oml_history", Token)
            )!;
}
