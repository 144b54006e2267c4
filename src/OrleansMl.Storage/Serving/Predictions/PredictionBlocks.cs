using System.Data.Common;
using OrleansMl.Storage.Blocks;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// Reads and writes the blocks of one model's predictions. A block's head and body are in <c>oml_block</c>, and change only when rows are
/// deleted. Its outcomes are in <c>oml_outcome_block</c>, with the counts by which scans skip it.
/// </summary>
internal sealed class PredictionBlocks(SqlBatches sql, string model)
{
    public const string StreamPrefix = "predictions/";

    private const long Minute = 60_000;

    // Subqueries are index lookups under any statistics, unlike joins. One statement reads a block whole, even while it is rewritten.
    private const string OfBlock =
        "FROM oml_block AS block WHERE block.stream = @stream AND block.part = 0 AND block.first = listed.first";

    private readonly string _stream = StreamPrefix + model;
    private readonly BlockIndex _index = new(sql.Database, StreamPrefix + model);
    private readonly Dictionary<long, PredictionBlock> _read = [];

    public int ReadCount => _read.Count;

    /// <summary>Returns the columns that <see cref="Read"/> takes, for a table <c>listed</c> that has a block's position.</summary>
    public static string Columns(bool withInputs, string outcomes = "outcomes") =>
        $"listed.first, (SELECT head {OfBlock}), {outcomes}, {(withInputs ? $"(SELECT body {OfBlock})" : "NULL")}";

    public static PredictionBlock Read(DbDataReader row) =>
        new(
            row.GetInt64(0),
            row.GetFieldValue<byte[]>(1),
            row.GetFieldValue<byte[]>(2),
            row.GetValue(3) as byte[]
        );

    /// <summary>Returns the blocks that are listed under some hashes: for each, up to a limit of the newest.</summary>
    public Task<List<PredictionBlock>> FindAsync(
        IEnumerable<long> terms,
        int limit,
        bool withInputs
    )
    {
        const string Outcomes =
            "(SELECT outcomes FROM oml_outcome_block AS own WHERE own.first = listed.first AND own.stream = @stream)";
        return sql.QueryAsync(
            new(
                $"SELECT {Columns(withInputs, Outcomes)} FROM (SELECT position AS first FROM ({_index.SelectPositions}) AS positions) AS listed",
                [("stream", _stream), .. _index.Bind(terms, limit)]
            ),
            ReadOnce
        );
    }

    /// <summary>Returns the next blocks that may have rows of a filter, and the cursor after them; null at the end.</summary>
    /// <param name="condition">A further condition on the blocks.</param>
    public async Task<(List<PredictionBlock> Blocks, ScanCursor? Next)> ScanAsync(
        RowFilter filter,
        ScanCursor? cursor,
        int limit,
        bool withInputs,
        bool isNewestFirst = false,
        string condition = "true"
    )
    {
        var order = OrderOf(filter);
        var (comparison, direction) = isNewestFirst ? ("<", "DESC") : (">", "ASC");
        var rest = cursor is null
            ? "true"
            : $"({order}, first) {comparison} (@last_order, @last_first)";
        var found = await sql.QueryAsync(
            Select(
                $"SELECT {Columns(withInputs)}, {order} FROM oml_outcome_block AS listed WHERE {Where(filter)} AND {rest} AND {condition} ORDER BY {order} {direction}, first {direction} LIMIT @limit",
                filter,
                ("limit", (long)limit),
                ("last_order", cursor?.Order ?? 0),
                ("last_first", cursor?.First ?? 0)
            ),
            row => (Block: ReadOnce(row), Order: row.GetInt64(4))
        );
        return (
            found.ConvertAll(each => each.Block),
            found.Count < limit ? null : new(found[^1].Order, found[^1].Block.First)
        );
    }

    /// <summary>Counts rows until a limit is reached. Only the blocks that the filter cuts are decoded.</summary>
    public async Task<long> CountAsync(RowFilter filter, long limit)
    {
        var isWhole = string.Concat(
            "min_time >= @begin AND max_time < @before",
            filter.KnownAfter is null ? "" : " AND min_known > @after",
            filter.KnownBy is null ? "" : " AND max_known <= @known"
        );
        var sums = await sql.QueryAsync(
            Select(
                $"SELECT CAST(coalesce(sum(counted), 0) AS bigint) FROM (SELECT {filter.Kind.CountColumn} AS counted FROM oml_outcome_block WHERE {Where(filter)} AND {isWhole} ORDER BY {OrderOf(filter)}, first LIMIT @limit) AS whole",
                filter,
                ("limit", limit)
            ),
            row => row.GetInt64(0)
        );

        var count = sums[0];
        ScanCursor? cursor = null;
        while (count < limit)
        {
            (var blocks, cursor) = await ScanAsync(
                filter,
                cursor,
                PredictionSession.BlocksPerPage,
                withInputs: false,
                condition: $"NOT ({isWhole})"
            );
            count += blocks.Sum(block => block.Select(filter.Includes).Count);
            _read.Clear();
            if (cursor is null)
                break;
        }

        return count;
    }

    /// <summary>Returns the time of the newest row that has a number of newer ones; null if there are not that many.</summary>
    public async Task<long?> FindSurplusAsync(int keep)
    {
        var crossing = await sql.QueryAsync(
            Select(
                $"""
                SELECT {Columns(
                    withInputs: false,
                    "(SELECT outcomes FROM oml_outcome_block AS own WHERE own.first = listed.first AND own.stream = @stream)"
                )}, total FROM (
                    SELECT first, sum(items) OVER (ORDER BY min_time DESC, first DESC) AS total FROM oml_outcome_block WHERE stream = @stream AND kinds > 0
                    ORDER BY min_time DESC, first DESC) AS listed
                WHERE total > @keep LIMIT 1
                """,
                new(RowKind.All),
                ("keep", (long)keep)
            ),
            row => Read(row).Select(_ => true)[(int)(row.GetInt64(4) - keep - 1)].Request.At
        );
        return crossing is [var time] ? time : null;
    }

    /// <summary>Writes new rows, at consecutive positions.</summary>
    public void Add(long position, IEnumerable<PredictionRecord> rows)
    {
        List<(long First, List<PredictionRecord> Rows)> blocks = [];
        foreach (var own in PredictionBlock.Divide(rows))
        {
            blocks.Add((position, own));
            position += own.Count;
        }

        if (blocks.Count == 0)
            return;

        sql.Defer(
            BlockTable.Write(
                _stream,
                blocks.ConvertAll(each => PredictionFormat.Write(each.First, each.Rows))
            ),
            WriteOutcomes(blocks),
            _index.Add(
                blocks.SelectMany(
                    each =>
                        PredictionTerms
                            .OfRows(each.Rows)
                            .Union(PredictionTerms.OfUnits(each.Rows, row => row.State)),
                    (each, term) => (term, each.First)
                )
            )
        );
    }

    /// <summary>Writes the blocks that have changed. Those that lost some of their rows must have been read with their inputs.</summary>
    public void Save()
    {
        List<(long, List<PredictionRecord>)> changed = [];
        List<(long, long)> added = [];
        List<(long, long)> removed = [];
        foreach (var block in _read.Values.Where(block => block.IsChanged))
        {
            var all = block.Select(_ => true);
            var kept = all.FindAll(row => !row.IsDeleted);
            HashSet<long> before = [.. PredictionTerms.OfUnits(all, row => row.Stored)];
            HashSet<long> after = [.. PredictionTerms.OfUnits(kept, row => row.State)];
            if (kept.Count < all.Count)
            {
                before.UnionWith(PredictionTerms.OfRows(all));
                after.UnionWith(PredictionTerms.OfRows(kept));
                Rewrite(block.First, kept);
            }

            if (kept.Count > 0)
                changed.Add((block.First, kept));
            added.AddRange(after.Except(before).Select(term => (term, block.First)));
            removed.AddRange(before.Except(after).Select(term => (term, block.First)));
        }

        if (changed.Count > 0)
            sql.Defer(WriteOutcomes(changed));
        if (added.Count > 0)
            sql.Defer(_index.Add(added));
        if (removed.Count > 0)
            sql.Defer(_index.Remove(removed));
        _read.Clear();
    }

    /// <summary>Deletes all blocks.</summary>
    public void Purge() =>
        sql.Defer(
            BlockTable.Delete(_stream, part: 0, long.MinValue, long.MaxValue),
            new(
                "DELETE FROM oml_outcome_block WHERE stream = @stream AND kinds > 0",
                ("stream", _stream)
            ),
            new("DELETE FROM oml_block_index WHERE scope = @scope", ("scope", _index.Scope))
        );

    private static string OrderOf(RowFilter filter) =>
        filter.KnownAfter is null ? "min_time" : "known_minute";

    private static string Where(RowFilter filter) =>
        string.Concat(
            $"stream = @stream AND {filter.Kind.InBlocks} AND min_time >= @earliest AND min_time < @before AND max_time >= @begin",
            filter.KnownAfter is null ? "" : " AND known_minute >= @minute AND max_known > @after",
            filter.KnownBy is null ? "" : " AND min_known <= @known"
        );

    private SqlStatement Select(string text, RowFilter filter, params (string, object?)[] others) =>
        new(
            text,
            [
                ("stream", _stream),
                ("earliest", filter.From - PredictionBlock.MaxSpan),
                ("minute", (filter.KnownAfter ?? 0) / Minute),
                .. filter.Parameters,
                .. others,
            ]
        )
        {
            IsPlannedEachTime = true,
        };

    private PredictionBlock ReadOnce(DbDataReader row)
    {
        var first = row.GetInt64(0);
        if (!_read.TryGetValue(first, out var block))
            _read[first] = block = Read(row);
        return block;
    }

    private void Rewrite(long first, List<PredictionRecord> rows)
    {
        if (rows.Count > 0)
        {
            sql.Defer(BlockTable.Write(_stream, [PredictionFormat.Write(first, rows)]));
            return;
        }

        sql.Defer(
            BlockTable.Delete(_stream, part: 0, first, first + 1),
            new(
                "DELETE FROM oml_outcome_block WHERE first = @first AND stream = @stream",
                ("first", first),
                ("stream", _stream)
            )
        );
    }

    private SqlStatement WriteOutcomes(List<(long First, List<PredictionRecord> Rows)> blocks)
    {
        var arrivals = blocks.ConvertAll(block =>
            block
                .Rows.Where(row =>
                    row.State is { IsUncollected: true, Outcome: not RowOutcome.Open }
                )
                .Select(row => row.State.KnownAt ?? 0)
                .DefaultIfEmpty()
                .ToArray()
        );
        return new(
            """
            INSERT INTO oml_outcome_block (stream, first, min_time, max_time, min_known, max_known, known_minute, kinds, items, open_items, joined_items, outcomes)
            SELECT @stream, given.* FROM @rows WHERE true
            ON CONFLICT (first, stream) DO UPDATE SET min_time = excluded.min_time, max_time = excluded.max_time, min_known = excluded.min_known,
                max_known = excluded.max_known, known_minute = excluded.known_minute, kinds = excluded.kinds, items = excluded.items,
                open_items = excluded.open_items, joined_items = excluded.joined_items, outcomes = excluded.outcomes
            """,
            ("stream", _stream)
        )
        {
            Rows =
            [
                ("first", blocks.Select(block => block.First).ToArray()),
                ("min_time", Of(rows => rows[0].Request.At)),
                ("max_time", Of(rows => rows[^1].Request.At)),
                ("min_known", arrivals.Select(times => times.Min()).ToArray()),
                ("max_known", arrivals.Select(times => times.Max()).ToArray()),
                ("known_minute", arrivals.Select(times => times.Max() / Minute).ToArray()),
                (
                    "kinds",
                    Of(rows => rows.Aggregate(0, (bits, row) => bits | RowKind.BitsOf(row.State)))
                ),
                ("items", Of(rows => rows.Count)),
                ("open_items", Of(rows => rows.Count(row => RowKind.Open.Includes(row.State)))),
                ("joined_items", Of(rows => rows.Count(row => RowKind.Joined.Includes(row.State)))),
                ("outcomes", Of(OutcomeFormat.Write)),
            ],
        };

        T[] Of<T>(Func<List<PredictionRecord>, T> column) =>
            [.. blocks.Select(block => column(block.Rows))];
    }
}
