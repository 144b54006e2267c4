using System.CommandLine;
using System.Text.Json;
using OrleansMl.Cli.Deletion;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Events;

internal static class TopicCommand
{
    private static readonly (string, Func<TopicSnapshot, string>)[] Columns =
    [
        ("topic", t => t.Name),
        ("partitions", t => $"{t.Spec.Partitions}"),
        ("events", t => TextFormat.Count(t.Partitions.Sum(p => p.Next - p.First))),
        ("size", t => ByteSize.Format(t.Partitions.Sum(p => p.Bytes))),
        ("backlog", t => TextFormat.Count(t.Backlog)),
        ("groups", t => string.Join(", ", t.Groups)),
    ];

    public static Command Build() =>
        new Command("topic", "Create topics, publish events and read events.")
        {
            List(),
            Show(),
            Create(),
            Delete(),
            Publish(),
            Read(),
            Groups(),
            DeadCommand.Build(),
        }.Examples(
            "oml topic create clicks --partitions 8",
            "oml topic publish clicks --data '{\"age\":41}' --key customer-7 --id click-1",
            "oml topic read clicks --from earliest --follow",
            "oml topic dead clicks score --retry"
        );

    public static Argument<string> Topic(Command command) =>
        command.Argument<string>("TOPIC", "The topic's name.");

    private static Command List()
    {
        var command = new Command("list", "List topics.");
        command.Examples("oml topic list");
        return command.Runs(async session =>
            session.List(await session.Client.Topics.ListAsync(session.Stopping), Columns)
        );
    }

    private static Command Show()
    {
        var command = new Command("show", "Show a topic's size, backlog and consumer groups.");
        var topic = Topic(command);
        command.Examples("oml topic show clicks");
        return command.Shows(
            session => session.Client.Topics.GetAsync(session.Get(topic), session.Stopping),
            (session, found) => session.Table([found], Columns)
        );
    }

    private static Command Create()
    {
        var command = new Command("create", "Create a topic or update its retention settings.");
        var topic = Topic(command);
        var partitions = command.Option(
            "--partitions",
            "Number of partitions, 1 to 64; cannot be changed later.",
            otherwise: TopicSpec.Default.Partitions
        );
        var backlog = command.Option(
            "--max-backlog",
            "The maximum number of unread events per consumer group. When a consumer group has this many unread events, publishers must wait until the group reads some.",
            otherwise: TopicSpec.Default.MaxBacklog
        );
        var hours = command.Option(
            "--retention-hours",
            "Retention of consumed events, in hours.",
            otherwise: TopicSpec.Default.RetentionHours
        );
        command.Examples("oml topic create clicks --partitions 8 --retention-hours 72");
        return command.Runs(async session =>
        {
            var made = await session.Client.Topics.PutAsync(
                session.Get(topic),
                new TopicSpec
                {
                    Partitions = session.Get(partitions),
                    MaxBacklog = session.Get(backlog),
                    RetentionHours = session.Get(hours),
                },
                session.Stopping
            );
            session.Result(made, $"topic {made.Name} has {made.Spec.Partitions} partitions");
        });
    }

    private static Command Delete()
    {
        var command = new Command("delete", "Move a topic and its events to the trash.");
        var topic = Topic(command);
        command.Examples("oml topic delete clicks");
        return command.Deletes(DeletionKinds.Topic, topic);
    }

    private static Command Publish()
    {
        var command = new Command("publish", "Publish one event or a file of events.");
        var topic = Topic(command);
        var data = command.Option<string?>("--data JSON", "One event's payload, JSON.");
        var id = command.Option<string?>(
            "--id",
            "Event ID; events with the same ID are duplicates. Default: a new ID."
        );
        var key = command.Option<string?>(
            "--key",
            "Event key; events with the same key stay in order."
        );
        var file = command.Option<string?>(
            "--file JSONL",
            "A file with one event per line, each {\"id\":…,\"key\":…,\"type\":…,\"data\":…}. Use '-' to read standard input."
        );
        var encoding = TextFiles.AddEncodingOption(command);
        command.Examples(
            "oml topic publish clicks --data '{\"age\":41}' --key customer-7 --id click-1",
            "oml topic publish clicks --file clicks.jsonl"
        );
        command.Validates(result =>
        {
            if (result.GetValue(data) is null == result.GetValue(file) is null)
                result.AddError("specify either --data or --file.");
        });
        return command.Runs(async session =>
        {
            var events = session.Get(data) is { } json
                ?
                [
                    new EventRequest
                    {
                        Id = session.Get(id),
                        Key = session.Get(key),
                        Data = Parse<JsonElement>(json, "--data"),
                    },
                ]
                : await ReadFileAsync(session, session.Get(file)!, session.Get(encoding));
            var receipts = new List<EventReceipt>();
            foreach (var part in events.Chunk(500))
                receipts.AddRange(
                    await session.Client.Topics.PublishAsync(
                        session.Get(topic),
                        part,
                        session.Stopping
                    )
                );
            session.Result(
                receipts,
                $"{receipts.Count(r => !r.Duplicate && !r.Suppressed)} published, {receipts.Count(r => r.Duplicate)} skipped as duplicates"
                    + (
                        receipts.Count(r => r.Suppressed) is > 0 and var erased
                            ? $", {erased} skipped because of an erased value"
                            : ""
                    )
            );
        });
    }

    private static async Task<List<EventRequest>> ReadFileAsync(
        CliSession session,
        string file,
        string? encoding
    )
    {
        var text = await TextFiles.ReadAsync(session, file, encoding);
        var events = new List<EventRequest>();
        var number = 0;
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries))
        {
            number++;
            if (line.Length > 0)
                events.Add(Parse<EventRequest>(line, $"{file} line {number}"));
        }
        return events;
    }

    public static T Parse<T>(string json, string where)
    {
        try
        {
            return DocumentJson.Read<T>(json)
                ?? throw new InvalidInputException($"{where}: expected JSON, got null.");
        }
        catch (JsonException e)
        {
            throw new InvalidInputException($"{where}: expected JSON: {e.Message}", e);
        }
    }

    private static Command Read()
    {
        var command = new Command("read", "Read a topic's events as JSON lines.");
        var topic = Topic(command);
        var from = command.Option(
            "--from",
            "Where to start reading: earliest, latest, a cursor, a time (ISO 8601), or a comma-separated list with one position per partition.",
            otherwise: "earliest"
        );
        var limit = command.Option("--limit", "Maximum number of events.", otherwise: 100);
        var follow = command.Option<bool>("--follow", "Keep reading new events until interrupted.");
        follow.Aliases.Add("-f");
        command.Examples("oml topic read clicks --from earliest --follow");
        return command.Runs(async session =>
        {
            var start = TimeOptions.CheckPosition(from.Name, session.Get(from));
            if (session.Get(follow))
            {
                await foreach (
                    var e in session.Client.Topics.FollowAsync(
                        session.Get(topic),
                        start,
                        session.Stopping
                    )
                )
                    Write(session, e);
                return ExitCodes.Done;
            }
            var page = await session.Client.Topics.ReadAsync(
                session.Get(topic),
                start,
                session.Get(limit),
                cancellationToken: session.Stopping
            );
            foreach (var e in page.Events)
                Write(session, e);
            session.Note($"next: --from {page.Cursor}");
            return ExitCodes.Done;
        });
    }

    private static void Write(CliSession session, EventRecord e) =>
        session.Line(JsonSerializer.Serialize(e, ResponseJson.Options));

    private static Command Groups()
    {
        var command = new Command("groups", "Show the status of a topic's consumer groups.");
        var topic = Topic(command);
        command.Examples("oml topic groups clicks");
        return command.Shows(
            session =>
                session
                    .Client.Topics.Group(session.Get(topic), "all")
                    .SiblingsAsync(session.Stopping),
            GroupText.Table
        );
    }
}
