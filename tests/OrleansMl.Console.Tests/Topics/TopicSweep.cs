using System.Net;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Console.Topics;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;

namespace OrleansMl.Console.Tests.Topics;

public sealed class TopicSweep(SweepSite site, Browser browser)
    : PageSweep<TopicSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("topics"),
            new("learners"),
            new("topics/{p}.clicks", "id", "key", "type", "payload", "error"),
            new("topics/{p}.clicks/groups/billing", "id", "payload", "dead", "error", "consumer"),
        ];

    static Task ISweptArea.SeedAsync(SweepProject project) => SeedAsync(project, "clicks");

    [Fact]
    public async Task A_failing_group_shows_its_lag_and_error_and_needs_attention_only_in_its_project()
    {
        var list = await Site.Viewer.OpenAsync("topics");
        var topic = await Site.Viewer.OpenAsync("topics/shop.clicks");
        var problems = await Site.Own.ReadProblemsAsync();

        Assert.StartsWith("shop.clicks failing billing 29 1 30 ", list.RowWith("shop.clicks"));
        Assert.Contains("failing", topic.RowWith("billing"));
        Assert.Equal(
            Enumerable.Range(10, 20).Reverse().Select(number => $"{number}"),
            topic
                .QuerySelectorAll("details.payload > code")
                .Select(payload => payload.TextContent[5..7])
        );
        Assert.Contains(
            new(
                "bad",
                "Consumer group billing of topic shop.clicks is failing, with 29 events waiting.",
                "topics/shop.clicks/groups/billing"
            ),
            problems
        );
        Assert.DoesNotContain(problems, problem =>
            problem.Text.Contains(Site.Other.Name, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task An_operator_retries_dead_letters_and_pauses_a_group_and_a_reader_cannot()
    {
        await SeedAsync(Site.Own, "orders");
        var reader = await Site.SignInAsync(
            (await Site.Own.CreateKeyAsync("topic-reader", AccessRole.Reader)).Secret!
        );
        Assert.Empty(
            (await reader.OpenAsync("topics/shop.orders/groups/billing")).QuerySelectorAll("form")
        );

        var topic = await Site.Viewer.OpenAsync("topics/shop.orders");
        await reader.SubmitAsync(topic, "/dead/retry", status: HttpStatusCode.Forbidden);
        var group = await Site.Viewer.SubmitAsync(topic, "/dead/retry");
        Assert.EndsWith("retry pending", group.RowWith("0-0"));

        group = await Site.Viewer.SubmitAsync(group, "/pause");
        Assert.Contains("paused on error", group.Words());
        group = await Site.Viewer.SubmitAsync(group, "/resume");
        Assert.DoesNotContain("paused", group.Words());
    }

    [Fact]
    public async Task A_shared_topic_shows_its_events_but_not_its_groups()
    {
        await SeedAsync(Site.Other, "public");
        var share = new ProjectShare
        {
            Kind = ResourceKind.Topic,
            Name = "zanzibar.public",
            With = "default",
        };
        var key = await Site.Own.Client.Keys.CreateAsync(
            new ApiKeyRequest { Name = "topic-guest", Roles = [AccessRole.Reader] },
            Token
        );
        await Site.Own.Client.Projects.ShareAsync(share, Token);
        var guest = await Site.SignInAsync(key.Secret!);

        var topic = (await guest.OpenAsync("topics/zanzibar.public")).Words();

        Assert.Contains(Site.Other.Marker("payload"), topic);
        Assert.DoesNotContain("billing", topic + (await guest.OpenAsync("topics")).Words());
        await guest.OpenAsync("topics/zanzibar.public/groups/billing", HttpStatusCode.Forbidden);
    }

    [Theory]
    [InlineData(0, 0, "up to date")]
    [InlineData(999, 1, "behind")]
    [InlineData(1, 6, "lagging")]
    [InlineData(1_000, 0, "backlog full")]
    public async Task A_group_lags_when_events_wait_long_not_when_they_are_many(
        long lag,
        int minutes,
        string state
    )
    {
        var groups = Site.Own.Services.GetRequiredService<IConsumerGroups>();
        var group = await groups.GetAsync(new("shop.clicks", "billing"), Token);

        var status = new GroupStatus(
            group with
            {
                Lag = lag,
                Dead = 0,
                Partitions = [],
            },
            1_000,
            TimeSpan.FromMinutes(minutes)
        );

        Assert.Equal(state, status.State.Text);
    }

    /// <summary>Creates a topic of 30 events whose group gave up the first and is failing at the second.</summary>
    private static async Task SeedAsync(SweepProject project, string name)
    {
        var log = project.Services.GetRequiredService<IEventLog>();
        var groups = project.Services.GetRequiredService<IConsumerGroups>();
        var id = new GroupId($"{project}.{name}", "billing");
        await log.PutTopicAsync(id.Topic, new TopicSpec { Partitions = 1 }, Token);
        await groups.PutAsync(
            id,
            new GroupDocument(GroupKind.Consumer, new ConsumerGroupSpec()),
            Token
        );
        await log.PublishAsync(id.Topic, [.. Enumerable.Range(0, 30).Select(Message)], Token);

        var lease = (
            await groups.AcquireAsync(id, project.Hostile("consumer"), TimeSpan.FromHours(1), Token)
        )[0];
        var first = (await groups.FetchAsync(lease, 1, Token)).Events[0];
        await groups.CommitAsync(
            lease,
            new EventCommit(0, 1) { Dead = [new FailedEvent(first, 5, project.Hostile("dead"))] },
            Token
        );
        await groups.FailAsync(lease, 1, project.Hostile("error"), isCounted: true, Token);

        EventMessage Message(int number) =>
            new()
            {
                Id = $"{project.Hostile("id")}{number}",
                Key = project.Hostile("key"),
                Type = project.Hostile("type"),
                Data = Encoding.UTF8.GetBytes(
                    $$"""{"n":{{number}},"text":{{project.Quoted("payload")}},"more":"{{new string('x', 40)}}"}"""
                ),
            };
    }
}
