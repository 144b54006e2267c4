using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Blocks;

/// <summary>The statements that write blocks. They join the caller's batch and transaction, which must hold the stream's lock.</summary>
internal static class BlockTable
{
    /// <summary>Locks a stream until the commit, and reserves positions in it. As a write, it also leaves a receipt of the commit.</summary>
    /// <param name="onFirst">Receives the first of the reserved positions.</param>
    public static SqlStatement Lock(string stream, long positions, Action<long> onFirst) =>
        new(
            "INSERT INTO oml_stream (stream, next) VALUES (@stream, @positions) ON CONFLICT (stream) DO UPDATE SET next = oml_stream.next + excluded.next RETURNING next",
            ("stream", stream),
            ("positions", positions)
        )
        {
            OnRow = row => onFirst(row.GetInt64(0) - positions),
        };

    /// <summary>Adds blocks, and replaces those that begin at the same positions, as an erasure must.</summary>
    public static SqlStatement Write(string stream, IReadOnlyList<Block> blocks) =>
        new(
            """
            INSERT INTO oml_block (stream, part, first, count, min_time, max_time, head, body) SELECT @stream, given.* FROM @rows WHERE true
            ON CONFLICT (stream, part, first) DO UPDATE
            SET count = excluded.count, min_time = excluded.min_time, max_time = excluded.max_time, head = excluded.head, body = excluded.body
            """,
            ("stream", stream)
        )
        {
            Rows =
            [
                ("part", blocks.Select(block => block.Part).ToArray()),
                ("first", blocks.Select(block => block.First).ToArray()),
                ("count", blocks.Select(block => block.Count).ToArray()),
                ("min_time", blocks.Select(block => block.MinTime).ToArray()),
                ("max_time", blocks.Select(block => block.MaxTime).ToArray()),
                ("head", blocks.Select(block => block.Head).ToArray()),
                ("body", blocks.Select(block => block.Body).ToArray()),
            ],
        };

    /// <summary>Deletes the blocks that begin in a range of positions, whose end is exclusive.</summary>
    public static SqlStatement Delete(string stream, int part, long from, long before) =>
        new(
            "DELETE FROM oml_block WHERE stream = @stream AND part = @part AND first >= @begin AND first < @before",
            ("stream", stream),
            ("part", part),
            ("begin", from),
            ("before", before)
        );
}
