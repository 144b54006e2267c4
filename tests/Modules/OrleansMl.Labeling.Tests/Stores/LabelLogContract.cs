using OrleansMl.Contracts;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Labeling.Tests.Stores;

public abstract class LabelLogContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private ILabelLog Log => Get<ILabelLog>();

    [Fact]
    public async Task Concurrent_and_repeated_commands_each_get_one_revision()
    {
        var receipts = await Task.WhenAll(
            Enumerable
                .Range(0, 12)
                .Select(i => Task.Run(() => Log.AppendAsync("spam", Command(i % 4), Token), Token))
        );

        Assert.Equal([1, 2, 3, 4], receipts.Take(4).Select(receipt => receipt.Revision).Order());
        Assert.All(receipts.Index(), r => Assert.Equivalent(receipts[r.Index % 4], r.Item));
        var entries = await Log.ReadAsync("spam", 0, 4, Token);
        Assert.Equal([1, 2, 3, 4], entries.Select(entry => receipts[entry[0]].Revision));
        await Assert.ThrowsAsync<ConflictException>(() =>
            Log.AppendAsync("spam", Command(0) with { Fingerprint = 9 }, Token)
        );
    }

    [Fact]
    public async Task Deleting_frees_a_full_history_and_the_revision_keeps_growing()
    {
        await Log.AppendAsync("spam", Command(0) with { Count = ILabelLog.MaxEdits }, Token);
        await Log.AppendAsync("other", Command(1), Token);
        await Assert.ThrowsAsync<ConflictException>(() =>
            Log.AppendAsync("spam", Command(2), Token)
        );

        await Log.DeleteAsync("spam", Token);
        await Log.AppendAsync("spam", Command(2), Token);

        Assert.Equal((3, 2), await Log.GetHeadAsync("spam", Token));
        Assert.Equal(
            [
                [2],
            ],
            await Log.ReadAsync("spam", 0, 3, Token)
        );
        Assert.Equal(
            [
                [1],
            ],
            await Log.ReadAsync("other", 0, 1, Token)
        );
    }

    private static LabelCommand Command(int number) =>
        new($"c{number}", "ann", -number, 1, [(byte)number], [$"note {number}"]);
}
