using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tests.Events;

public abstract partial class EventsContract
{
    [Fact]
    public async Task A_large_batch_that_overlaps_an_earlier_one_stores_only_its_new_events()
    {
        await TopicAsync(partitions: 64);
        var first = await Log.PublishAsync("in", Messages(0, 600), Token);

        var second = await Log.PublishAsync("in", Messages(599, 600), Token);

        Assert.Equal(first[^1] with { Duplicate = true }, Assert.Single(second, r => r.Duplicate));
        Assert.Equal(1_199, await CountAsync("in"));
    }

    [Theory]
    [InlineData(168)]
    [InlineData(0)]
    public async Task IDs_count_toward_the_size_limit_and_the_oldest_go_unless_kept_forever(
        int hours
    )
    {
        const int Limit = 1 << 20;
        const int Events = 6_000;
        const int SpareIds = Limit / 2 / PartitionUsage.IdBytes;
        const int Kept = (Limit - SpareIds * PartitionUsage.IdBytes) / (PartitionUsage.IdBytes + 1);
        var spec = new TopicSpec
        {
            Partitions = 1,
            RetentionBytes = Limit,
            DedupeHours = hours,
        };
        await Log.PutTopicAsync("in", spec, Token);
        await GroupAsync();
        foreach (var batch in Messages(0, Events).Chunk(EventChecks.MaxBatch))
            await Log.PublishAsync("in", batch, Token);
        Assert.Equal(0, await Log.TrimAsync(Token));
        await Groups.DeleteAsync(Group, Token);

        Assert.Equal(Events - Kept, await Log.TrimAsync(Token));
        Assert.Equal(0, await Log.TrimAsync(Token));

        var ids = await Get<Database>()
            .ScalarAsync("test", "SELECT count(*) FROM oml_event_id", Token);
        Assert.Equal(hours == 0 ? Events : Kept + SpareIds, (long)ids!);
        var again = await Log.PublishAsync("in", Messages(Events - Kept - SpareIds - 1, 2), Token);
        Assert.Equal([hours == 0, true], again.Select(receipt => receipt.Duplicate));
    }

    private static EventMessage[] Messages(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(i => Message($"{i}"))];
}
