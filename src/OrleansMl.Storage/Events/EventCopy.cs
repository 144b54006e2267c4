using System.Buffers.Binary;
using System.Text;
using Npgsql;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Events;

/// <summary>Writes many event IDs with PostgreSQL's COPY, which fills and logs whole pages. It fires the fencing trigger like an insert.</summary>
internal static class EventCopy
{
    private const short Columns = 5;
    private const int FixedRowBytes =
        sizeof(short) + (Columns * sizeof(int)) + sizeof(int) + (2 * sizeof(long));

    // Replacing an unpaired surrogate would make different IDs equal.
    private static readonly UTF8Encoding Utf8 = new(false, throwOnInvalidBytes: true);

    // The signature, no flags, and no extension.
    private static readonly byte[] Header =
    [
        .. "PGCOPY\n"u8,
        0xFF,
        .. "\r\n\0"u8,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
    ];

    /// <returns>False if the topic has one of the IDs, which aborts the transaction.</returns>
    public static async Task<bool> TryAddIdsAsync(
        NpgsqlConnection connection,
        string topic,
        LoggedEvent[] events,
        long[] ticks,
        CancellationToken token
    )
    {
        var rows = Encode(Utf8.GetBytes(topic), events, ticks);
        try
        {
            await using var copy = await connection.BeginRawBinaryCopyAsync(
                "COPY oml_event_id (topic, event_id, part, position, published_ticks) FROM STDIN (FORMAT BINARY)",
                token
            );
            await copy.WriteAsync(rows, token);
            return true;
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.UniqueViolation)
        {
            return false;
        }
    }

    // The driver's typed importer takes about a microsecond per row.
    private static byte[] Encode(byte[] topic, LoggedEvent[] events, long[] ticks)
    {
        var length = events.Sum(each =>
            FixedRowBytes + topic.Length + Utf8.GetByteCount(each.Message.Id)
        );
        var bytes = new byte[Header.Length + length + sizeof(short)];
        Header.CopyTo(bytes, 0);
        var rest = bytes.AsSpan(Header.Length);
        foreach (var (i, (partition, position, _, message)) in events.Index())
        {
            BinaryPrimitives.WriteInt16BigEndian(rest, Columns);
            rest = rest[sizeof(short)..];
            topic.CopyTo(AddField(ref rest, topic.Length));
            Utf8.GetBytes(message.Id, AddField(ref rest, Utf8.GetByteCount(message.Id)));
            BinaryPrimitives.WriteInt32BigEndian(AddField(ref rest, sizeof(int)), partition);
            BinaryPrimitives.WriteInt64BigEndian(AddField(ref rest, sizeof(long)), position);
            BinaryPrimitives.WriteInt64BigEndian(AddField(ref rest, sizeof(long)), ticks[i]);
        }

        BinaryPrimitives.WriteInt16BigEndian(rest, -1);
        return bytes;
    }

    private static Span<byte> AddField(scoped ref Span<byte> rest, int length)
    {
        BinaryPrimitives.WriteInt32BigEndian(rest, length);
        var field = rest.Slice(sizeof(int), length);
        rest = rest[(sizeof(int) + length)..];
        return field;
    }
}
