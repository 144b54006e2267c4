using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Reads topics and dead letters, and locks partitions, on the caller's connection.</summary>
internal sealed class EventRows(Database database)
{
    /// <summary>The columns of a dead letter that <see cref="Read"/> expects, starting at ordinal 0.</summary>
    public const string Columns =
        "part, position, published_ticks, event_id, event_key, event_type, payload, is_json";

    public static LoggedEvent Read(DbDataReader row) =>
        new(
            row.GetInt32(0),
            row.GetInt64(1),
            Time(row.GetInt64(2)),
            new EventMessage
            {
                Id = row.GetString(3),
                Key = row.IsDBNull(4) ? null : row.GetString(4),
                Type = row.GetString(5),
                Data = row.GetFieldValue<byte[]>(6),
                IsJson = row.GetBoolean(7),
            }
        );

    public static DateTimeOffset Time(long ticks) => new(ticks, TimeSpan.Zero);

    public static async Task<TopicSpec> SpecAsync(
        DbConnection connection,
        string topic,
        CancellationToken token
    ) =>
        await connection.ScalarAsync(
            "SELECT spec FROM oml_topic WHERE topic = @topic AND topic NOT LIKE '~%'",
            token,
            ("topic", topic)
        )
            is string spec
            ? DatabaseText.Parse<TopicSpec>(spec)
            : throw NotFound(topic);

    public static NotFoundException NotFound(string topic) =>
        new($"Topic '{topic}' was not found. Create it with PUT /api/v1/topics/{topic}.");

    /// <summary>Locks all of a topic's partitions until the transaction ends, in the same lock order as appends. The topic may be in the trash.</summary>
    public Task LockAllAsync(DbConnection connection, string topic, CancellationToken token) =>
        connection.QueryAsync(
            database.LockRow(
                "SELECT part FROM oml_event_partition WHERE topic IN (@topic, '~' || @topic) ORDER BY part"
            ),
            row => row.GetInt32(0),
            token,
            ("topic", topic)
        );

    /// <summary>An event's columns as parameters, after the ones given.</summary>
    public static (string Name, object? Value)[] Values(
        LoggedEvent e,
        params (string Name, object? Value)[] before
    ) =>
        [
            .. before,
            ("part", e.Partition),
            ("position", e.Position),
            ("id", e.Message.Id),
            ("key", e.Message.Key),
            ("type", e.Message.Type),
            ("payload", e.Message.Data.ToArray()),
            ("json", e.Message.IsJson),
            ("ticks", e.PublishedAt.UtcTicks),
        ];
}
