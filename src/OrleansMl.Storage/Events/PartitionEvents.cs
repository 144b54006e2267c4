using System.Data.Common;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Blocks;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Reads and removes one partition's events on the caller's connection. Erased events leave gaps, and every range's end is exclusive.</summary>
internal sealed class PartitionEvents(DbConnection connection, string topic, int partition)
{
    /// <summary>Maximum payload bytes per read. A full page of the largest events would exhaust memory.</summary>
    public const int MaxReadBytes = 8 << 20;

    // With a LIMIT instead of the upper bound, outdated statistics could make each page sort the whole backlog.
    private const string InWindow =
        "WHERE part = @part AND first > @lookback AND first < @beyond AND first + count > @begin";

    private static readonly string SelectHeads = $"{EventTables.Select(InWindow)} ORDER BY first";

    private static readonly string SelectEvents = $"""
        SELECT * FROM (
            SELECT stored.*, sum(size) OVER (ORDER BY first) - size AS ahead FROM ({EventTables.Select(
            InWindow,
            withBodies: true
        )}) AS stored
        ) AS measured
        WHERE ahead < @bytes ORDER BY first
        """;

    /// <summary>Returns the position that the next event gets, or 0 if there is no such partition.</summary>
    public async Task<long> FindEndAsync(CancellationToken token) =>
        await connection.ScalarAsync(
            "SELECT next_position FROM oml_event_partition WHERE topic = @topic AND part = @part",
            token,
            Bind()
        ) as long?
        ?? 0;

    /// <summary>Reads the first events of a range, up to a number and to <see cref="MaxReadBytes"/>. It is empty only if the range has none.</summary>
    public async Task<List<LoggedEvent>> ReadAsync(
        long from,
        long end,
        int max,
        CancellationToken token
    )
    {
        var blocks = await ReadBlocksAsync(from, end, max, withIds: true, token);
        List<LoggedEvent> events = [];
        long bytes = 0;
        foreach (var logged in blocks.SelectMany(block => block))
        {
            events.Add(logged);
            bytes += logged.Message.Data.Length;
            if (bytes >= MaxReadBytes)
                break;
        }
        return events;
    }

    /// <summary>Like <see cref="ReadAsync"/>, but a block is decoded only when it is enumerated, and the limit counts its stored bytes.</summary>
    public Task<List<IEnumerable<LoggedEvent>>> ReadBlocksAsync(
        long from,
        long end,
        int max,
        bool withIds,
        CancellationToken token
    ) =>
        ReadWindowsAsync(
            SelectEvents,
            (from, end, max),
            row => EventTables.ReadEvents(row, withIds),
            token
        );

    /// <summary>Reads the heads of the first events of a range.</summary>
    public async Task<List<EventHead>> ReadHeadsAsync(
        long from,
        long end,
        int max,
        CancellationToken token
    )
    {
        var blocks = await ReadWindowsAsync(
            SelectHeads,
            (from, end, max),
            EventTables.ReadHeads,
            token
        );
        return [.. blocks.SelectMany(block => block)];
    }

    /// <summary>Returns the event at a position, or null if it was removed.</summary>
    public async Task<LoggedEvent?> FindAsync(long position, CancellationToken token) =>
        (await ReadAsync(position, position + 1, max: 1, token)).FirstOrDefault();

    /// <summary>Returns the position of the first stored event from a position on, or null.</summary>
    public async Task<long?> FindNextAsync(long from, CancellationToken token)
    {
        var firsts = await connection.QueryAsync(
            EventTables.Select(
                "WHERE part = @part AND first > @lookback AND first + count > @begin ORDER BY first LIMIT 1"
            ),
            long? (row) => Math.Max(from, row.GetInt64(1)),
            token,
            Bind(from)
        );
        return firsts.Min();
    }

    /// <summary>Returns the position of the first event that was published at or after a time, or null.</summary>
    public async Task<long?> FindFirstSinceAsync(long ticks, CancellationToken token)
    {
        var positions = await connection.QueryAsync(
            EventTables.Select("WHERE part = @part AND max_time >= @ticks ORDER BY first LIMIT 1"),
            long? (row) => EventTables.ReadHeads(row).First(head => head.Ticks >= ticks).Position,
            token,
            [.. Bind(), ("ticks", ticks)]
        );
        return positions.Min();
    }

    /// <summary>Returns the position of the last event before a position that was published by a time, or null.</summary>
    public async Task<long?> FindLastUntilAsync(long before, long ticks, CancellationToken token)
    {
        var positions = await connection.QueryAsync(
            EventTables.Select(
                "WHERE part = @part AND first < @beyond AND min_time <= @ticks ORDER BY first DESC LIMIT 1"
            ),
            long? (row) =>
                EventTables
                    .ReadHeads(row)
                    .Last(head => head.Position < before && head.Ticks <= ticks)
                    .Position,
            token,
            [.. Bind(), ("beyond", before), ("ticks", ticks)]
        );
        return positions.Max();
    }

    /// <summary>Removes a range's events. The blocks at its ends are rewritten without them. The transaction must have locked the partition.</summary>
    public Task RemoveAsync(Database database, long from, long end, CancellationToken token) =>
        ReplaceAsync(database, (from, end), [], token);

    /// <summary>Like <see cref="RemoveAsync"/>, and stores other events of the range as blocks.</summary>
    public async Task ReplaceAsync(
        Database database,
        (long From, long End) range,
        IEnumerable<LoggedEvent> replacement,
        CancellationToken token
    )
    {
        var edges = await connection.QueryAsync(
            EventTables.Select(
                $"{InWindow} AND (first < @begin OR first + count > @beyond)",
                withBodies: true
            ),
            row => EventTables.ReadEvents(row),
            token,
            [.. Bind(range.From), ("beyond", range.End)]
        );
        var around = edges.SelectMany(block => block).ToList();
        LoggedEvent[] kept =
        [
            .. around.Where(each => each.Position < range.From),
            .. replacement,
            .. around.Where(each => each.Position >= range.End),
        ];

        // The block that begins before the range is overwritten, because its first event stays.
        var stream = EventBlocks.StreamOf(topic);
        SqlStatement[] statements =
        [
            BlockTable.Delete(stream, partition, range.From, range.End),
            new(
                "DELETE FROM oml_event WHERE topic = @topic AND part = @part AND position >= @begin AND position < @beyond",
                [.. Bind(range.From), ("beyond", range.End)]
            )
            {
                IsPlannedEachTime = true,
            },
        ];
        await database.RunBatchAsync(
            connection,
            kept.Length == 0
                ? statements
                : [.. statements, BlockTable.Write(stream, EventBlocks.Pack(kept))],
            token
        );
    }

    // Reads one window of positions after another, since gaps can leave a window short.
    private async Task<List<IEnumerable<T>>> ReadWindowsAsync<T>(
        string select,
        (long From, long End, int Max) page,
        Func<DbDataReader, IEnumerable<T>> decode,
        CancellationToken token
    )
    {
        List<IEnumerable<T>> blocks = [];
        long bytes = 0;
        var (from, end, left) = page;
        while (from < end && !IsFull())
        {
            var beyond = Math.Min(end, from + left);
            var before = blocks.Count;
            await using (
                var command = connection.CreateCommand(
                    select,
                    [.. Bind(from), ("beyond", beyond), ("bytes", MaxReadBytes - bytes)]
                )
            )
            await using (var rows = await command.ExecuteReaderAsync(token))
            {
                while (!IsFull() && await rows.ReadAsync(token))
                    Add(rows);
            }

            if (blocks.Count == before)
                from = beyond < end ? await FindNextAsync(beyond, token) ?? end : end;
        }
        return blocks;

        bool IsFull() => left <= 0 || bytes >= MaxReadBytes;

        void Add(DbDataReader row)
        {
            var (first, count, size) = EventTables.ReadExtent(row);
            var start = Math.Max(from, first);
            var taken = (int)Math.Min(left, Math.Min(end, first + count) - start);
            if (taken <= 0)
                return;

            var block = decode(row);
            blocks.Add(taken == count ? block : block.Skip((int)(start - first)).Take(taken));
            bytes += size;
            left -= taken;
            from = start + taken;
        }
    }

    private (string, object?)[] Bind() => [.. EventTables.Bind(topic), ("part", partition)];

    private (string, object?)[] Bind(long from) =>
        [.. Bind(), ("begin", from), ("lookback", from - EventBlocks.MaxEvents)];
}
