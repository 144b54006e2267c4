using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Blocks;

namespace OrleansMl.Storage.Events;

/// <summary>
/// The format of a topic's blocks. A block holds events with consecutive positions and ascending times, so its row alone shows whether it
/// has a position or a time. The head has a format number and an <see cref="EventHead"/> per event, and the body their IDs, keys and payloads.
/// </summary>
internal static class EventBlocks
{
    public const string StreamPrefix = "topic/";

    /// <summary>Readers look back this far for the block of a position, so it must never be lowered.</summary>
    public const int MaxEvents = 128;

    // A reader of one event fetches its whole block.
    private const int TargetBytes = 32 << 10;

    // PostgreSQL keeps a shorter body in its row.
    private const int MinCompressedBytes = 1_800;

    private const byte PlainFormat = 1;
    private const byte CompressedFormat = 2;

    [Flags]
    private enum Traits : byte
    {
        None = 0,
        HasKey = 1,
        IsJson = 2,
        HasOtherType = 4,
    }

    public static string StreamOf(string topic) => StreamPrefix + topic;

    /// <summary>Divides events into blocks. Those of a partition must be adjacent and in order.</summary>
    public static List<Block> Pack(ReadOnlySpan<LoggedEvent> events)
    {
        List<Block> blocks = [];
        using var head = new BinaryWriter(new MemoryStream());
        using var body = new BinaryWriter(new MemoryStream());
        while (!events.IsEmpty)
        {
            var count = CountFitting(events);
            blocks.Add(Write(events[..count], head, body));
            events = events[count..];
        }
        return blocks;
    }

    public static IEnumerable<EventHead> ReadHeads(
        int partition,
        long first,
        long minTicks,
        byte[] head
    )
    {
        if (head is not [PlainFormat or CompressedFormat, ..])
            throw new InvalidDataException(
                "A block of events has an unknown format. Run the release that wrote it, or restore a backup."
            );

        using var reader = new BinaryReader(new MemoryStream(head, 1, head.Length - 1));
        var ticks = minTicks;
        var type = "";
        for (var position = first; reader.BaseStream.Position < head.Length - 1; position++)
        {
            var traits = (Traits)reader.ReadByte();
            ticks += reader.Read7BitEncodedInt64();
            var bytes = reader.Read7BitEncodedInt();
            if (traits.HasFlag(Traits.HasOtherType))
                type = reader.ReadString();
            yield return new(
                partition,
                position,
                ticks,
                bytes,
                type,
                traits.HasFlag(Traits.HasKey),
                traits.HasFlag(Traits.IsJson)
            );
        }
    }

    /// <summary>Decodes a block when it is enumerated.</summary>
    /// <param name="withIds">
    /// If false, the events get an empty ID and no key, and their payloads share the block's memory. That spares a learner three objects per event.
    /// </param>
    public static IEnumerable<LoggedEvent> ReadEvents(
        int partition,
        long first,
        long minTicks,
        (byte[] Head, byte[] Body) stored,
        bool withIds
    )
    {
        var body = stored.Head is [CompressedFormat, ..]
            ? BlockCompression.Decompress(stored.Body)
            : stored.Body;
        using var reader = new BinaryReader(new MemoryStream(body));
        foreach (var head in ReadHeads(partition, first, minTicks, stored.Head))
            yield return new(
                partition,
                head.Position,
                EventRows.Time(head.Ticks),
                new EventMessage
                {
                    Id = ReadOrSkip() ?? "",
                    Key = head.HasKey ? ReadOrSkip() : null,
                    Type = head.Type,
                    Data = withIds ? reader.ReadBytes(head.Bytes) : Share(head.Bytes),
                    IsJson = head.IsJson,
                }
            );

        ReadOnlyMemory<byte> Share(int bytes) =>
            body.AsMemory((int)reader.BaseStream.Seek(bytes, SeekOrigin.Current) - bytes, bytes);

        string? ReadOrSkip()
        {
            if (withIds)
                return reader.ReadString();

            reader.BaseStream.Seek(reader.Read7BitEncodedInt(), SeekOrigin.Current);
            return null;
        }
    }

    private static int CountFitting(ReadOnlySpan<LoggedEvent> events)
    {
        var bytes = events[0].Message.Data.Length;
        var count = 1;
        for (; count < Math.Min(events.Length, MaxEvents); count++)
        {
            var previous = events[count - 1];
            var next = events[count];
            bytes += next.Message.Data.Length;
            if (
                bytes > TargetBytes
                || next.Partition != previous.Partition
                || next.Position != previous.Position + 1
                || next.PublishedAt < previous.PublishedAt
            )
                break;
        }
        return count;
    }

    private static Block Write(
        ReadOnlySpan<LoggedEvent> events,
        BinaryWriter head,
        BinaryWriter body
    )
    {
        head.BaseStream.SetLength(0);
        body.BaseStream.SetLength(0);
        var ticks = events[0].PublishedAt.UtcTicks;
        var type = "";
        foreach (var (_, _, published, message) in events)
        {
            var traits =
                (message.Key is null ? Traits.None : Traits.HasKey)
                | (message.IsJson ? Traits.IsJson : Traits.None)
                | (message.Type == type ? Traits.None : Traits.HasOtherType);
            head.Write((byte)traits);
            head.Write7BitEncodedInt64(published.UtcTicks - ticks);
            head.Write7BitEncodedInt(message.Data.Length);
            if (message.Type != type)
                head.Write(message.Type);
            ticks = published.UtcTicks;
            type = message.Type;

            body.Write(message.Id);
            if (message.Key is not null)
                body.Write(message.Key);
            body.BaseStream.Write(message.Data.Span);
        }

        var isCompressed = body.BaseStream.Length >= MinCompressedBytes;
        return new(
            events[0].Partition,
            events[0].Position,
            events.Length,
            events[0].PublishedAt.UtcTicks,
            ticks,
            [isCompressed ? CompressedFormat : PlainFormat, .. BytesOf(head)],
            isCompressed ? BlockCompression.Compress(BytesOf(body)) : BytesOf(body).ToArray()
        );
    }

    private static ReadOnlySpan<byte> BytesOf(BinaryWriter writer) =>
        ((MemoryStream)writer.BaseStream).GetBuffer().AsSpan(0, (int)writer.BaseStream.Length);
}
