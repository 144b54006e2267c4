using OrleansMl.Client.Tests;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Cli.Tests.Events;

public sealed class TopicCommandTests
{
    [Fact]
    public async Task Publish_reads_lines_and_sends_each_event_with_an_id()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson(
            "POST",
            "/api/v1/topics/clicks/events",
            new PublishResponse
            {
                Receipts =
                [
                    new EventReceipt
                    {
                        Id = "a",
                        Partition = 0,
                        Position = 0,
                    },
                    new EventReceipt
                    {
                        Id = "b",
                        Partition = 0,
                        Position = 1,
                        Duplicate = true,
                    },
                ],
            }
        );

        var run = await CliRun.Of(
            gateway,
            "{\"id\":\"a\",\"data\":{\"x\":1}}\n\n{\"data\":2}\n",
            terminal: false,
            TestContext.Current.CancellationToken,
            "topic",
            "publish",
            "clicks",
            "--file",
            "-"
        );

        Assert.Equal((0, "1 published, 1 skipped as duplicates\n"), (run.Code, run.Out));
        var sent = Assert.Single(gateway.Requests).Text;
        Assert.Contains("\"id\":\"a\"", sent, StringComparison.Ordinal);
        Assert.Equal(2, sent.Split("\"id\":").Length - 1);
    }

    [Fact]
    public async Task A_wrong_line_is_named_and_nothing_is_sent()
    {
        await using var gateway = await FakeGateway.StartAsync();

        var run = await CliRun.Of(
            gateway,
            "{\"data\":1}\n{",
            terminal: false,
            TestContext.Current.CancellationToken,
            "topic",
            "publish",
            "clicks",
            "--file",
            "-"
        );

        Assert.Equal(2, run.Code);
        Assert.Contains("line 2", run.Error, StringComparison.Ordinal);
        Assert.Empty(gateway.Requests);
    }

    [Fact]
    public async Task A_subscription_file_is_sent_unchanged()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson("PUT", "/api/v1/topics/in/subscriptions/s", Group());

        var run = await CliRun.Of(
            gateway,
            "model: churn\noutput: out\n",
            terminal: false,
            TestContext.Current.CancellationToken,
            "subscription",
            "create",
            "in",
            "s",
            "-"
        );

        Assert.Equal(0, run.Code);
        Assert.Equal("model: churn\noutput: out\n", Assert.Single(gateway.Requests).Text);
        Assert.Contains("subscription", run.Out, StringComparison.Ordinal);
        Assert.Contains("churn", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_subscription_shows_the_error_of_its_latest_dead_letter()
    {
        await using var gateway = await FakeGateway.StartAsync();
        var letter = new DeadLetter
        {
            Id = "0-2",
            Event = new EventRecord
            {
                Id = "e3",
                Partition = 0,
                Position = 2,
                PublishedAt = default,
            },
            Tries = 1,
            Error = "unknown input 'id'",
            DeadAt = default,
        };
        gateway.OnJson("GET", "/api/v1/topics/in/subscriptions/s", Group() with { Dead = 3 });
        gateway.OnJson(
            "GET",
            "/api/v1/topics/in/subscriptions/s/dead",
            new DeadLetterPage { Letters = [letter] }
        );

        var run = await CliRun.Of(gateway, "subscription", "show", "in", "s");

        Assert.Contains("latest dead letter (event e3): unknown input 'id'", run.Out);
        Assert.Equal("?offset=2&limit=1", gateway.Requests.Last().Query);
    }

    [Fact]
    public async Task Dead_letters_are_retried_by_id()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson(
            "POST",
            "/api/v1/topics/in/groups/s/dead/retry",
            new DeadLetterCount { Letters = 1 }
        );

        var run = await CliRun.Of(
            gateway,
            "topic",
            "dead",
            "in",
            "s",
            "--retry",
            "--letter",
            "3-1041"
        );

        Assert.Equal((0, "1 dead letter queued for retry\n"), (run.Code, run.Out));
        Assert.Equal("{\"ids\":[\"3-1041\"]}", Assert.Single(gateway.Requests).Text);
    }

    private static ConsumerGroupSnapshot Group() =>
        new()
        {
            Topic = "in",
            Group = "s",
            Kind = GroupKind.Subscription,
            Spec = new ConsumerGroupSpec(),
            Subscription = new SubscriptionSpec { Model = "churn", Output = "out" },
            Revision = 1,
            Epoch = 1,
            CreatedAt = default,
            Lag = 0,
            Dead = 0,
            Position = "0",
            Partitions = [],
        };
}
