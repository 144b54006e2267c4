using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Events;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>The keys that tie a topic's events to their predictions, alerts, learned keys and saved rows.</summary>
internal static class EventKeyMap
{
    public const string PredictionType = "prediction";
    public const string AnomalyType = "anomaly";

    // The cells that are no fields of an event's data.
    private const string Id = "\0id";
    private const string Type = "\0type";
    private const string Key = "\0key";
    private const string Position = "\0position";
    private const string Published = "\0published";

    // The field in which a prediction or an alert names its event.
    private const string Cause = "event";

    /// <summary>Returns the key of a learner's history, which knows events by their positions.</summary>
    public static RowKey PositionKey(string topic) =>
        new($"positions of {topic}", KeyRole.Origin, Position);

    public static RowKey LearnerKey(string topic) =>
        new($"learned keys of {topic}", KeyRole.Origin, Key);

    /// <summary>Returns the keys of the events that consumers read and write, by topic.</summary>
    /// <param name="topics">All topics.</param>
    /// <param name="outputs">The topics that hold predictions or alerts.</param>
    public static IEnumerable<(string Topic, RowKey Key)> List(
        IReadOnlyList<TopicConsumer> consumers,
        IReadOnlyList<string> topics,
        IReadOnlyList<string> outputs
    )
    {
        List<(string Topic, Func<TracedRow, bool> Wrote)> writers = [];
        foreach (var (topic, name, subscription, learner) in consumers)
        {
            if (learner is not null)
            {
                yield return (topic, PositionKey(topic));
                yield return (topic, LearnerKey(topic));
            }
            if ((subscription?.Output ?? learner?.Anomalies?.Output) is not { } output)
                continue;

            // Subscriptions of one name and output share a scope, because their predictions look alike.
            var (type, prefix) = learner is null
                ? (PredictionType, "")
                : (AnomalyType, $"{topic}:");
            var scope = $"outputs of {name} {prefix} in {output}";
            Func<TracedRow, bool> wrote = row =>
                row.Cell(Type) == type && IsOutput(row, name, prefix);
            writers.Add((output, wrote));
            yield return (topic, new(scope, KeyRole.Origin, Id));
            yield return (output, new(scope, KeyRole.Derived, Cause) { AppliesTo = wrote });
        }

        foreach (var output in outputs)
        {
            var known = writers.FindAll(writer => writer.Topic == output);
            yield return (output, KeyMap.PredictionKey("predictionId", "predictionRow"));
            yield return (
                output,
                new("events", KeyRole.Orphaned, Cause, Key)
                {
                    AppliesTo = row =>
                        row.Cell(Type) is PredictionType or AnomalyType
                        && !known.Exists(writer => writer.Wrote(row)),
                }
            );
        }

        // The predictions of a deleted subscription may be those of any topic.
        foreach (var topic in outputs.Count > 0 ? topics : [])
            yield return (topic, new("events", KeyRole.Source, Id, Key));
    }

    /// <summary>Returns the keys of a topic and of the dataset that saves its events, which drops the fields that it has no column for.</summary>
    public static (RowKey Events, RowKey Rows) OfSavedEvents(
        string topic,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        var isDated = schema.Any(column =>
            column is { Name: FeatureColumns.Published, Kind: ColumnKind.Date }
        );
        string[] columns =
        [
            .. schema
                .Where(column => column.Kind is ColumnKind.Text or ColumnKind.Integer)
                .Select(column => column.Name),
        ];
        var scope = $"saved events of {topic} by {string.Join(',', columns)}";

        // Without its time, a row could be that of someone else's expired event.
        return (
            new(scope, KeyRole.Origin, isDated ? [Published, .. columns] : []),
            new(scope, KeyRole.Derived, isDated ? [FeatureColumns.Published, .. columns] : [])
        );
    }

    /// <param name="keyFields">The fields of the topic's learners, of which an event's key is a copy; null without a learner.</param>
    public static TracedRow ToRow(ErasedValues values, LoggedEvent logged, string? keyFields)
    {
        var message = logged.Message;
        var owner = FindOwner(values, message.Data);
        var isErased =
            owner is null
            && (
                JsonEraser.Concerns(values, message)
                || (
                    (keyFields, message.Key) is ({ } fields, { } key)
                    && ErasedKeys.Identifies(values, key, fields)
                )
            );
        return new(
            owner ?? (isErased ? RowOwner.Erased : RowOwner.Unknown),
            IsNamed: owner is not null,
            column =>
                column switch
                {
                    Id => message.Id,
                    Type => message.Type,
                    Key => message.Key ?? message.Id,
                    Position => Format(logged.Partition, logged.Position),
                    Published => DatasetDates.Format(
                        DatasetDates.Of(logged.PublishedAt.UtcDateTime)
                    ),
                    _ => EventKeys.Find(message.Data.Span, column),
                },
            logged.PublishedAt
        );
    }

    /// <summary>Returns an event that a learner's key remembers.</summary>
    public static TracedRow ToRow(LearnedKey key, long position, RowOwner? owner = null) =>
        new(
            owner ?? RowOwner.Unknown,
            IsNamed: owner is not null,
            column => column is Key ? key.Key : Format(key.Partition, position),
            At: null
        );

    /// <summary>Returns whose data it is by its named fields; null if it has none.</summary>
    public static RowOwner? FindOwner(ErasedValues values, ReadOnlyMemory<byte> data)
    {
        try
        {
            using var document = JsonDocument.Parse(data);
            return JsonEraser.FindOwner(values, document.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static string Format(int partition, long position) =>
        string.Create(CultureInfo.InvariantCulture, $"{partition}-{position}");

    // An output's ID is CONSUMER.EPOCH:CAUSE, or the hash of that if it is too long.
    private static bool IsOutput(TracedRow row, string consumer, string prefix) =>
        row.Cell(Id)!.Split(':', 2) is not [var writer, var cause]
            ? row.Cell(Id)!.Length == 64
            : writer.LastIndexOf('.') == consumer.Length
                && writer.StartsWith(consumer, StringComparison.Ordinal)
                && cause.StartsWith(prefix, StringComparison.Ordinal);
}
