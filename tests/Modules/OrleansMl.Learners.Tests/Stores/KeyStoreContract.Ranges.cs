using System.Text;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Tests.Security;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;
using OrleansMl.Services.Events;

namespace OrleansMl.Learners.Tests.Stores;

// The store as a range uses it.
public abstract partial class KeyStoreContract
{
    [Fact]
    public async Task One_query_supplies_several_batches_and_later_events_are_not_missed()
    {
        var feed = new EventFeed(await OpenKeysAsync(), Keys, maxBatchEvents: 200, withIds: false);
        await PublishAsync(0, 1_000);
        List<string> read = [];
        var queries = 0;

        for (var end = 1L; read.Count < end; )
        {
            (var events, _, end) = await feed.ReadAsync(read.Count, Token);
            read.AddRange(
                events.Select(logged => Encoding.UTF8.GetString(logged.Message.Data.Span))
            );
            queries += end == long.MaxValue ? 0 : 1;
            if (read.Count == 1_000)
                await PublishAsync(1_000, 1);
        }

        Assert.Equal(Enumerable.Range(0, 1_001).Select(RowOf), read);
        Assert.Equal(3, queries);
    }

    [Fact]
    public async Task A_batch_that_was_learned_in_part_is_fetched_again()
    {
        var feed = new EventFeed(await OpenKeysAsync(), Keys, maxBatchEvents: 200, withIds: false);
        await PublishAsync(0, 1_000);
        var (first, _, _) = await feed.ReadAsync(0, Token);
        await feed.ReadAsync(first.Count, Token);

        var (again, _, _) = await feed.ReadAsync(first.Count + 5, Token);

        Assert.Equal(first.Count + 5, again[0].Position);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task Keys_are_stored_compactly_only_once_the_upgrade_is_finished(
        bool isUpgrading,
        byte format
    )
    {
        var session = await OpenKeysAsync();
        await PublishAsync(0, 3);
        var spec = new LearnerSpec
        {
            Online = new() { PerKey = "key" },
            Anomalies = new() { Value = "value" },
        };
        var services = new RangeServices(
            Keys,
            Log,
            Groups,
            Signals: null!,
            Models: null!,
            Routes: null!,
            Signatures: null!,
            Versions: null!,
            Json: null!,
            ProjectTable.Empty,
            Quality: null!,
            new FixedUpgrade(isUpgrading),
            Grains: null!,
            Options.Create(new EventConsumerOptions()),
            Lifetime: null!,
            TimeProvider.System,
            Logger: null!
        );
        var group = await Groups.GetAsync(Group, Token) with { Learner = spec };
        var opener = new RangeOpener(session.Lease, group, version: null, services);
        var opened = await opener.OpenAsync(rescaled: null, Token);
        var range = new RangeKeys(opened, group, services);

        await range.LearnNextAsync(Token);
        await range.CheckpointAsync(Token);

        var state = (await Keys.LoadAsync(opened.Session, ["a"], Token))["a"];
        Assert.Equal(format, state[0]);
        Assert.Equal([0, 1, 2], KeyState.Read(state).ListRecent().Select(each => each.Actual));
    }

    private static string RowOf(int value) =>
        FormattableString.Invariant($$"""{"key":"a","value":{{value}}}""");

    private async Task PublishAsync(int first, int count) =>
        await Log.PublishAsync(
            "in",
            [
                .. Enumerable
                    .Range(first, count)
                    .Select(i => new EventMessage
                    {
                        Id = $"{i}",
                        Data = Encoding.UTF8.GetBytes(RowOf(i)),
                    }),
            ],
            Token
        );
}
