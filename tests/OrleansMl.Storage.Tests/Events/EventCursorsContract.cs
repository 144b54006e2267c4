using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Events;

public abstract class EventCursorsContract(DatabaseProvider provider, PostgresServer postgres)
    : DatabaseTest(provider, postgres)
{
    private IEventLog Log => Db.Get<IEventLog>();

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(40)]
    public async Task A_cursor_skips_no_event_whose_position_a_rollback_issued_again(int later)
    {
        await Log.PutTopicAsync("in", new TopicSpec { Partitions = 3 }, Token);
        await Log.PublishAsync("in", Messages(0, 20), Token);
        var (_, saved) = await Log.ReadAsync(
            "in",
            await Log.ResolveCursorAsync("in", "earliest", Token),
            100,
            Token
        );
        await EventErasure.RunAsync(Get<IDatabaseSearch>(), each =>
            each.Position >= each.Partition
        );
        await Db.Get<Database>()
            .RunAsync(
                "lose events",
                "DELETE FROM oml_event_id; UPDATE oml_event_partition SET next_position = part",
                Token
            );
        if (later > 0)
            await Log.PublishAsync("in", Messages(100, later), Token);

        var (first, next) = await Log.ReadAsync(
            "in",
            await Log.ResolveCursorAsync("in", $"{saved}", Token),
            2,
            Token
        );
        await Log.PublishAsync("in", Messages(100 + later, 30), Token);
        var (rest, end) = await Log.ReadAsync("in", next, 1000, Token);

        Assert.Equal(
            Messages(100, later + 30).Select(each => each.Id),
            first.Concat(rest).Select(each => each.Message.Id).Order(StringComparer.Ordinal)
        );
        Assert.Empty((await Log.ReadAsync("in", end, 100, Token)).Events);
        Assert.Equal(new TopicPosition([0, 1, 2]), await Log.ResolveAsync("in", $"{saved}", Token));
    }

    private static EventMessage[] Messages(int first, int count) =>
        [
            .. Enumerable
                .Range(first, count)
                .Select(i => new EventMessage { Id = $"{i}", Data = "1"u8.ToArray() }),
        ];
}
