using System.CommandLine;
using OrleansMl.Client.Serving.Events;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Cli.Events;

internal static class SubscriptionCommand
{
    public static Command Build() =>
        new Command(
            "subscription",
            "Manage subscriptions. A subscription sends each event of a topic to a model for prediction."
        )
        {
            Create(),
            List(),
            Verb("show", "Show a subscription's status.", (client, stopping) =>
                client.GetAsync(stopping)
            ),
            Pause(),
            Verb("resume", "Resume a paused subscription.", (client, stopping) =>
                client.ResumeAsync(stopping)
            ),
            Seek(),
            Delete(),
        }.Examples(
            "oml subscription create clicks score examples/serving/events-subscription.yaml",
            "oml subscription show clicks score",
            "oml subscription seek clicks score 2026-03-01T00:00:00Z --recompute"
        );

    private static Command Create()
    {
        var (command, client) = Named(
            "create",
            "Create or update a subscription.",
            " examples/serving/events-subscription.yaml"
        );
        var file = command.Argument<string>(
            "FILE",
            "A YAML or JSON file that defines the subscription. Use '-' to read standard input."
        );
        return command.Shows(
            async session =>
                await client(session)
                    .PutAsync(
                        await TextFiles.ReadAsync(session, session.Get(file)),
                        session.Stopping
                    ),
            GroupText.Show
        );
    }

    private static Command List()
    {
        var command = new Command("list", "List a topic's subscriptions.");
        var topic = TopicCommand.Topic(command);
        command.Examples("oml subscription list clicks");
        return command.Runs(async session =>
        {
            var groups = await session
                .Client.Topics.Group(session.Get(topic), "all")
                .SiblingsAsync(session.Stopping);
            var subscriptions = groups.Where(group => group.Subscription is not null).ToList();
            session.Result(subscriptions, () => GroupText.Table(session, subscriptions));
        });
    }

    private static Command Pause()
    {
        var (command, client) = Named("pause", "Pause a subscription at its current position.");
        var reason = command.Option("--reason", "The reason for pausing.", otherwise: "");
        return command.Shows(
            session => client(session).PauseAsync(session.Get(reason), session.Stopping),
            GroupText.Show
        );
    }

    private static Command Seek()
    {
        var (command, client) = Named(
            "seek",
            "Make a subscription read its topic from a given position or time.",
            " 2026-03-01T00:00:00Z --recompute"
        );
        var position = command.Argument<string>(
            "POSITION",
            "The new read position: earliest, latest, a time (ISO 8601), or a comma-separated list with one position per partition."
        );
        var recompute = command.Option<bool>(
            "--recompute",
            "Rescore events that were already processed, and publish the predictions as new events."
        );
        return command.Shows(
            session =>
                client(session)
                    .SeekAsync(
                        TimeOptions.CheckPosition(position.Name, session.Get(position)),
                        session.Get(recompute),
                        session.Stopping
                    ),
            GroupText.Show
        );
    }

    private static Command Verb(
        string verb,
        string description,
        Func<ConsumerGroupClient, CancellationToken, Task<ConsumerGroupSnapshot>> action
    )
    {
        var (command, client) = Named(verb, description);
        return command.Runs(async session =>
        {
            var group = await action(client(session), session.Stopping);
            session.Result(group, () => GroupText.Show(session, group));
            if (group.Dead > 0 && !session.Json)
                await ShowLatestDeadLetterAsync(session, client(session), group);
        });
    }

    private static async Task ShowLatestDeadLetterAsync(
        CliSession session,
        ConsumerGroupClient client,
        ConsumerGroupSnapshot group
    )
    {
        // Dead letters are listed oldest first.
        var offset = (int)Math.Min(group.Dead - 1, int.MaxValue);
        if (await client.DeadAsync(offset, limit: 1, session.Stopping) is not [var letter])
            return;

        session.Line($"latest dead letter (event {letter.Event.Id}): {letter.Error}");
        session.Line(
            $"to list the dead letters: oml topic dead {group.Topic} {group.Group}; add --retry to retry them"
        );
    }

    private static Command Delete()
    {
        var (command, client) = Named("delete", "Delete a subscription and its dead letters.");
        return command.Runs(async session =>
        {
            var subscription = await client(session).GetAsync(session.Stopping);
            await client(session).DeleteAsync(session.Stopping);
            session.Result(new { deleted = true }, $"deleted subscription {subscription.Group}");
        });
    }

    private static (Command, Func<CliSession, ConsumerGroupClient>) Named(
        string verb,
        string description,
        string example = ""
    )
    {
        var command = new Command(verb, description);
        var topic = TopicCommand.Topic(command);
        var name = command.Argument<string>("NAME", "The subscription's name.");
        command.Examples($"oml subscription {verb} clicks score{example}");
        return (command, session =>
            session.Client.Topics.Subscription(session.Get(topic), session.Get(name))
        );
    }
}
