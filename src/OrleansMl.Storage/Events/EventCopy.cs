using Npgsql;
using NpgsqlTypes;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Events;

/// <summary>Writes many events with PostgreSQL's COPY, which fills and logs whole pages. It fires the fencing trigger like an insert.</summary>
internal static class EventCopy
{
    /// <returns>False if the topic has one of the IDs, which aborts the transaction.</returns>
    public static async Task<bool> TryAddIdsAsync(
        NpgsqlConnection connection,
        string topic,
        LoggedEvent[] events,
        long[] ticks,
        CancellationToken token
    )
    {
        try
        {
            await using var copy = await connection.BeginBinaryImportAsync(
                "COPY oml_event_id (topic, event_id, part, position, published_ticks) FROM STDIN (FORMAT BINARY)",
                token
            );
            for (var i = 0; i < events.Length; i++)
                await StartRowAsync(copy, topic, events[i], ticks[i], token);
            await copy.CompleteAsync(token);
            return true;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UniqueViolation)
        {
            return false;
        }
    }

    public static async Task AddEventsAsync(
        NpgsqlConnection connection,
        string topic,
        LoggedEvent[] events,
        CancellationToken token
    )
    {
        await using var copy = await connection.BeginBinaryImportAsync(
            "COPY oml_event (topic, event_id, part, position, published_ticks, event_key, event_type, payload, is_json) FROM STDIN (FORMAT BINARY)",
            token
        );
        foreach (var e in events)
        {
            await StartRowAsync(copy, topic, e, e.PublishedAt.UtcTicks, token);
            await (
                e.Message.Key is { } key ? copy.WriteAsync(key, token) : copy.WriteNullAsync(token)
            );
            await copy.WriteAsync(e.Message.Type, token);
            await copy.WriteAsync(e.Message.Data, NpgsqlDbType.Bytea, token);
            await copy.WriteAsync(e.Message.IsJson, token);
        }
        await copy.CompleteAsync(token);
    }

    private static async ValueTask StartRowAsync(
        NpgsqlBinaryImporter copy,
        string topic,
        LoggedEvent e,
        long ticks,
        CancellationToken token
    )
    {
        await copy.StartRowAsync(token);
        await copy.WriteAsync(topic, token);
        await copy.WriteAsync(e.Message.Id, token);
        await copy.WriteAsync(e.Partition, token);
        await copy.WriteAsync(e.Position, token);
        await copy.WriteAsync(ticks, token);
    }
}
