using System.Data.Common;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;

namespace OrleansMl.Storage.Tests.Events;

public sealed class PostgreSqlEventsTests(PostgresServer postgres)
    : EventsContract(DatabaseProvider.PostgreSql, postgres)
{
    [Fact]
    public async Task Another_process_is_notified_of_published_events()
    {
        await using var other = Db.Build();
        var signals = other.GetRequiredService<EventSignals>();
        var listener = other.GetServices<IHostedService>().OfType<EventListener>().Single();
        await Db.Get<IEventLog>().PutTopicAsync("news", TopicSpec.Default, Token);
        var listening = signals.NextAsync("news");
        await listener.StartAsync(Token);
        await listening;
        var heard = signals.NextAsync("news");

        await Db.Get<IEventLog>().PublishAsync("news", [Message("1")], Token);

        await heard.WaitAsync(TimeSpan.FromSeconds(60), TimeProvider.System, Token);
        await listener.StopAsync(Token);
    }

    [Fact]
    public async Task Events_published_during_a_topics_deletion_are_not_in_the_next_topic_of_that_name()
    {
        var log = Db.Get<IEventLog>();
        await log.PutTopicAsync("news", new TopicSpec { Partitions = 1 }, Token);
        var deleting = await WhileAsync(
            (connection, token) =>
                Db.Get<EventAppender>().AppendAsync(connection, "news", [Message("1")], token),
            () => Db.Get<IResourceRows>().TrashAsync(new("topic", "news"), Token)
        );
        await deleting;
        await Assert.ThrowsAsync<ConflictException>(() =>
            log.EnsureTopicAsync("news", TopicSpec.Default, Token)
        );
        await Db.Get<IResourceRows>().PurgeAsync(new("topic", "news"), Token);

        await log.PutTopicAsync("news", new TopicSpec { Partitions = 1 }, Token);
        var receipt = Assert.Single(await log.PublishAsync("news", [Message("1")], Token));

        Assert.Equal((0L, false), (receipt.Position, receipt.Duplicate));
    }

    [Fact]
    public async Task Publishing_during_a_topics_deletion_reports_that_it_does_not_exist()
    {
        var log = Db.Get<IEventLog>();
        await log.PutTopicAsync("news", new TopicSpec { Partitions = 1 }, Token);

        var publishing = await WhileAsync(
            (connection, token) => connection.RunAsync("DELETE FROM oml_event_partition", token),
            () => log.PublishAsync("news", [Message("1")], Token)
        );

        await Assert.ThrowsAsync<NotFoundException>(() => publishing);
    }

    [Fact]
    public async Task Trimming_nothing_takes_three_statements_however_many_topics_there_are()
    {
        var log = Db.Get<IEventLog>();
        for (var i = 0; i < 5; i++)
        {
            await log.PutTopicAsync($"t{i}", TopicSpec.Default, Token);
            await log.PublishAsync($"t{i}", [Message("1")], Token);
        }

        using var test = new Activity("trim").Start();
        var statements = 0;
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Npgsql",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = statement =>
                Interlocked.Add(ref statements, statement.Parent == test ? 1 : 0),
        };
        ActivitySource.AddActivityListener(listener);

        Assert.Equal(0, await log.TrimAsync(Token));
        Assert.Equal(3, statements);
    }

    // Begins the second within the first's transaction, which ends when the second waits for its locks.
    private async Task<Task> WhileAsync<T>(
        Func<DbConnection, CancellationToken, Task<T>> first,
        Func<Task> second
    )
    {
        var database = Db.Get<Database>();
        Task? begun = null;
        await database.TransactAsync(
            "hold locks",
            async (connection, token) =>
            {
                await first(connection, token);
                begun = second();
                while (!await database.ExecuteAsync("look for who waits", IsWaitingAsync, token))
                    await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, token);
                return 0;
            },
            Token
        );
        return begun!;

        static async Task<bool> IsWaitingAsync(DbConnection connection, CancellationToken token) =>
            await connection.ScalarAsync(
                "SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'",
                token
            )
                is not null;
    }
}
