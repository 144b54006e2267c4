using System.CommandLine;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Cli.Events;

internal static class DeadCommand
{
    public static Command Build()
    {
        var command = new Command(
            "dead",
            "List, retry or discard dead letters: the events that a consumer group failed to process."
        );
        var topic = TopicCommand.Topic(command);
        var group = command.Argument<string>("GROUP", "The group or subscription.");
        var retry = command.Option<bool>("--retry", "Retry the dead letters.");
        var discard = command.Option<bool>("--discard", "Discard the dead letters.");
        var letter = command.Option<string[]>(
            "--letter ID",
            "The ID of a dead letter to retry or discard, written as PARTITION-POSITION, for example 3-1041. Default: all."
        );
        letter.AllowMultipleArgumentsPerToken = true;
        command.Examples(
            "oml topic dead clicks score",
            "oml topic dead clicks score --retry --letter 3-1041"
        );
        command.Validates(result =>
        {
            if (result.GetValue(retry) && result.GetValue(discard))
                result.AddError("specify either --retry or --discard.");
        });
        return command.Runs(async session =>
        {
            var client = session.Client.Topics.Group(session.Get(topic), session.Get(group));
            var ids = session.Get(letter) ?? [];
            if (!session.Get(retry) && !session.Get(discard))
            {
                if (ids.Length > 0)
                    session.Note("note: --letter is ignored without --retry or --discard.");

                var letters = await client.DeadAsync(cancellationToken: session.Stopping);
                session.Result(letters, () => Table(session, letters));
                return ExitCodes.Done;
            }
            var count = session.Get(retry)
                ? await client.RetryDeadAsync(ids, session.Stopping)
                : await client.DiscardDeadAsync(ids, session.Stopping);
            if (ids.Length > 0 && count == 0)
                throw new NotFoundException(
                    $"none of these dead letters was found: {string.Join(", ", ids)}."
                );
            session.Result(
                new DeadLetterCount { Letters = count },
                $"{count} dead {(count == 1 ? "letter" : "letters")} {(session.Get(retry) ? "queued for retry" : "discarded")}"
            );
            return ExitCodes.Done;
        });
    }

    private static void Table(CliSession session, IReadOnlyList<DeadLetter> letters) =>
        session.Table(
            letters,
            ("id", l => l.Id),
            ("event", l => l.Event.Id),
            ("attempts", l => $"{l.Tries}"),
            ("failed at", l => TextFormat.Time(l.DeadAt)),
            ("retrying", l => l.Retrying ? "yes" : ""),
            ("error", l => l.Error)
        );
}
