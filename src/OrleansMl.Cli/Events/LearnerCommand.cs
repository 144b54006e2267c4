using System.CommandLine;
using System.Text.Json;
using OrleansMl.Cli.Effects;
using OrleansMl.Client.Serving.Events;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Events;

internal static class LearnerCommand
{
    private const int TopKeys = 5;
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(500);

    public static Command Build() =>
        new Command(
            "learner",
            "Manage learners. A learner personalizes a model, or detects anomalies, for each key of a topic."
        )
        {
            Create(),
            List(),
            Show(),
            Key(),
            Predict(),
            Reset(),
            Delete(),
        }.Examples(
            "oml learner create personal examples/keys/ratings-learner.yaml",
            "oml learner show ratings personal --wait",
            "oml learner key ratings personal 7"
        );

    private static Command Create()
    {
        var command = new Command(
            "create",
            "Create or update a learner, and create its topics if necessary."
        );
        var name = command.Argument<string>("NAME", "The learner's name.");
        var file = command.Argument<string>(
            "FILE",
            "A YAML or JSON file that defines the learner. Use '-' to read standard input."
        );
        var dryRun = EffectText.AddDryRun(command);
        command.Examples("oml learner create personal examples/keys/ratings-learner.yaml");
        return command.Runs(async session =>
        {
            var spec = TopicCommand.Parse<LearnerSpec>(
                YamlJson.Convert(await TextFiles.ReadAsync(session, session.Get(file))),
                session.Get(file)
            );
            var topic = spec.Online?.Topic
                ?? throw new InvalidInputException(
                    "online.topic: expected the topic's name, got nothing."
                );
            var learner = session.Client.Topics.Learner(topic, session.Get(name));
            if (session.Get(dryRun))
            {
                EffectText.ShowDryRun(session, await learner.CheckAsync(spec, session.Stopping));
                return;
            }

            var group = await learner.PutAsync(spec, session.Stopping);
            EffectText.Show(session, group.Effects);
            session.Result(
                group,
                $"learner {group.Group} learns from topic {topic} per {spec.Online.PerKey}"
            );
        });
    }

    private static Command List()
    {
        var command = new Command("list", "List a topic's learners.");
        var topic = TopicCommand.Topic(command);
        command.Examples("oml learner list ratings");
        return command.Runs(async session =>
        {
            var groups = await session
                .Client.Topics.Group(session.Get(topic), "all")
                .SiblingsAsync(session.Stopping);
            var learners = groups.Where(group => group.Learner is not null).ToList();
            session.Result(learners, () => GroupText.Table(session, learners));
        });
    }

    private static Command Show()
    {
        var (command, client) = Named(
            "show",
            "Show a learner's progress, scores and top keys.",
            " --wait"
        );
        var wait = command.Option<bool>("--wait", "Wait until no event is left to learn.");
        return command.Shows(
            async session =>
            {
                while (
                    session.Get(wait)
                    && await client(session).GetAsync(top: 0, session.Stopping)
                        is { Lag: > 0, IsStalled: false }
                )
                    await Task.Delay(
                        PollPeriod,
                        session.Environment.TimeProvider,
                        session.Stopping
                    );
                return await client(session).GetAsync(TopKeys, session.Stopping);
            },
            LearnerText.Show
        );
    }

    private static Command Key()
    {
        var (command, client) = Named("key", "Show one key's recent events.", " 7");
        var key = KeyOf(command);
        return command.Shows(
            session => client(session).GetKeyAsync(session.Get(key), session.Stopping),
            LearnerText.Show
        );
    }

    private static Command Predict()
    {
        var (command, client) = Named(
            "predict",
            "Predict and explain one row for a key.",
            " 7 '{\"genre\":\"drama\",\"minutes\":95}'"
        );
        var key = KeyOf(command);
        var row = command.Argument<string>(
            "ROW",
            "A JSON object with the model's inputs, or with a detector's time and value."
        );
        return command.Shows(
            async session =>
                (
                    await client(session)
                        .PredictAsync(
                            session.Get(key),
                            [TopicCommand.Parse<JsonElement>(session.Get(row), "ROW")],
                            explain: true,
                            session.Stopping
                        )
                ).Predictions[0],
            LearnerText.Show
        );
    }

    private static Command Reset()
    {
        var (command, client) = Named(
            "reset",
            "Make a key forget its events, in all learners of the topic.",
            " 7"
        );
        var key = KeyOf(command);
        return command.Runs(async session =>
        {
            await client(session).ResetAsync(session.Get(key), session.Stopping);
            session.Result(new { reset = true }, $"reset key {session.Get(key)}");
        });
    }

    private static Command Delete()
    {
        var command = new Command(
            "delete",
            "Delete a learner with its keys and dead letters. Its topics remain."
        );
        var topic = TopicCommand.Topic(command);
        var name = command.Argument<string>("NAME", "The learner's name.");
        command.Examples("oml learner delete ratings personal");
        return command.Runs(async session =>
        {
            var group = session.Client.Topics.Group(session.Get(topic), session.Get(name));
            if ((await group.GetAsync(session.Stopping)).Learner is null)
                throw new InvalidInputException(
                    $"The group '{session.Get(name)}' is not a learner; nothing was deleted."
                );

            await group.DeleteAsync(session.Stopping);
            session.Result(new { deleted = true }, $"deleted learner {session.Get(name)}");
        });
    }

    private static Argument<string> KeyOf(Command command) =>
        command.Argument<string>(
            "KEY",
            "The key, such as a user's ID, or '7|cola' for several fields."
        );

    private static (Command, Func<CliSession, LearnerClient>) Named(
        string verb,
        string description,
        string example
    )
    {
        var command = new Command(verb, description);
        var topic = TopicCommand.Topic(command);
        var name = command.Argument<string>("NAME", "The learner's name.");
        command.Examples($"oml learner {verb} ratings personal{example}");
        return (command, session =>
            session.Client.Topics.Learner(session.Get(topic), session.Get(name))
        );
    }
}
