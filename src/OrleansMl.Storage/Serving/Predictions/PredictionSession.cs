using System.Data.Common;
using OrleansMl.Storage.Blocks;
using OrleansMl.Storage.Operations;
using OrleansMl.Updates.Values;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// One model's stored predictions during one operation, wherever they are stored. The caller reads rows, changes them, and saves. Whoever
/// changes a stored row holds the model's outcome lock, and whoever adds one holds its other lock, so predictions never wait for a cycle.
/// </summary>
internal sealed class PredictionSession
{
    /// <summary>The most blocks that a scan reads at once.</summary>
    public const int BlocksPerPage = 128;

    private const string OutcomesPrefix = "outcomes/";
    private const int EarlierRowsPerPage = 2_000;

    private bool _hasEarlierRows;

    private PredictionSession(SqlBatches sql, string model, string? locked, int positions)
    {
        Sql = sql;
        Blocks = new(sql, model);
        Earlier = new(sql, model, locksRows: locked is OutcomesPrefix);
        if (locked is not null)
            sql.Defer(BlockTable.Lock(locked + model, positions, first => FirstPosition = first));
        sql.Defer(Earlier.Probe(found => _hasEarlierRows = found));
    }

    public SqlBatches Sql { get; }

    public PredictionBlocks Blocks { get; }

    public EarlierRows Earlier { get; }

    /// <summary>The first of the reserved positions, once a statement has run.</summary>
    public long FirstPosition { get; private set; }

    /// <summary>Reads without a lock or a transaction.</summary>
    public static Task<T> ReadAsync<T>(
        Database database,
        string what,
        string model,
        Func<PredictionSession, Task<T>> read,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            what,
            (connection, token) =>
                read(new(new(database, connection, isTransaction: false, token), model, null, 0)),
            cancellationToken
        );

    /// <summary>Changes rows in a transaction, which is repeated after an outage.</summary>
    public static Task<T> ChangeAsync<T>(
        Database database,
        string what,
        string model,
        Func<PredictionSession, Task<T>> change,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            what,
            async (connection, token) =>
            {
                var session = ForChanging(database, connection, model, positions: 0, token);
                var result = await change(session);
                await session.SaveAsync();
                return result;
            },
            cancellationToken
        );

    /// <summary>Changes all rows of a filter, so that they no longer meet it, in bounded transactions. Returns how many there were.</summary>
    public static async Task<int> ChangeAllAsync(
        Database database,
        string what,
        string model,
        RowFilter filter,
        Action<PredictionRecord> change,
        CancellationToken cancellationToken
    )
    {
        // Mostly there are none, and a lock would leave a row even for a model without predictions.
        if (
            await ReadAsync(
                database,
                what,
                model,
                session => session.ReadPageAsync(filter, null),
                cancellationToken
            ) is
            ([], _, true)
        )
            return 0;

        var total = 0;
        ScanCursor? cursor = null;
        for (var hasMore = true; hasMore; )
        {
            (var count, cursor, hasMore) = await ChangeAsync(
                database,
                what,
                model,
                async session =>
                {
                    var (rows, next, isLast) = await session.ReadPageAsync(filter, cursor);
                    rows.ForEach(change);
                    ExpiredPredictions.Add(session.Sql, model, rows.Where(row => row.IsDeleted));
                    return (rows.Count, next, !isLast);
                },
                cancellationToken
            );
            total += count;
        }

        return total;
    }

    /// <summary>Takes the outcome lock in the caller's transaction.</summary>
    public static PredictionSession ForChanging(
        Database database,
        DbConnection connection,
        string model,
        int positions,
        CancellationToken token
    ) =>
        new(
            new(database, connection, isTransaction: true, token),
            model,
            OutcomesPrefix,
            positions
        );

    /// <summary>Takes the lock for new rows in the caller's transaction.</summary>
    public static PredictionSession ForAdding(
        Database database,
        DbConnection connection,
        string model,
        int positions,
        CancellationToken token
    ) =>
        new(
            new(database, connection, isTransaction: true, token),
            model,
            PredictionBlocks.StreamPrefix,
            positions
        );

    /// <summary>Deletes all predictions of a model, and its locks.</summary>
    public static Task PurgeAsync(
        Database database,
        string model,
        CancellationToken cancellationToken
    ) =>
        ChangeAsync(
            database,
            "delete predictions",
            model,
            session =>
            {
                session.Sql.Defer(
                    new SqlStatement(
                        "DELETE FROM oml_stream WHERE stream IN (@outcomes, @predictions)",
                        ("outcomes", OutcomesPrefix + model),
                        ("predictions", PredictionBlocks.StreamPrefix + model)
                    )
                );
                session.Blocks.Purge();
                session.Earlier.Purge();
                return Task.FromResult(true);
            },
            cancellationToken
        );

    public async Task<Dictionary<(string Id, int Row), PredictionRecord>> FindAsync(
        IEnumerable<(string Id, int Row)> identities,
        bool withInputs = false
    )
    {
        HashSet<(string Id, int Row)> wanted = [.. identities];
        if (wanted.Count == 0)
            return [];

        var found = await FindAsync(
            [
                .. wanted
                    .DistinctBy(each => (each.Id, each.Row / PredictionTerms.RowsPerTerm))
                    .Select(each =>
                        PredictionTerms.OfRow(RequestHeader.Parse(each.Id), each.Id, each.Row)
                    ),
            ],
            row => wanted.Contains(row.Identity),
            () => Earlier.FindAsync(wanted),
            withInputs: withInputs
        );
        return found.ToDictionary(row => row.Identity);
    }

    /// <summary>Returns the predictions of some keys, oldest first: those in up to a number of each key's newest blocks, and maybe more.</summary>
    /// <param name="keys">The text is null if it is not known.</param>
    public async Task<ILookup<UInt128, PredictionRecord>> FindByKeysAsync(
        IReadOnlyCollection<(UInt128 Hash, string? Text)> keys,
        int blocks
    )
    {
        HashSet<UInt128> wanted = [.. keys.Select(key => key.Hash)];
        var found =
            wanted.Count == 0
                ? []
                : await FindAsync(
                    [.. wanted.Select(hash => (long)hash)],
                    row => wanted.Contains(row.KeyHash),
                    () =>
                        Earlier.FindAsync(
                            "row_key",
                            keys.SelectMany(key =>
                                key.Text is { } text ? new[] { text, ValueText.ToKey(text) } : []
                            )
                        ),
                    blocks
                );
        return found.OrderBy(row => row.Order).ToLookup(row => row.KeyHash);
    }

    /// <summary>Returns the rows that were stored as counting in a forecast or query.</summary>
    public Task<List<PredictionRecord>> FindUnitAsync(string unit) =>
        FindAsync(
            [PredictionTerms.OfUnit(unit)],
            row => row.FindSharedUnit(row.Stored) == unit,
            () => Earlier.FindAsync("forecast_unit", [unit])
        );

    /// <summary>Returns all rows of a request.</summary>
    public async Task<List<PredictionRecord>> FindRequestAsync(RequestHeader request)
    {
        // A row number has no upper bound that is worth trying, so the range grows until its last part is empty.
        for (var parts = 4; ; parts *= 4)
        {
            var rows = await FindAsync(
                [
                    .. Enumerable
                        .Range(0, parts)
                        .Select(part =>
                            PredictionTerms.OfRow(
                                request.Parsed,
                                request.Id,
                                part * PredictionTerms.RowsPerTerm
                            )
                        ),
                ],
                row => row.Request.Id == request.Id,
                () => Earlier.FindAsync("id", [request.Id])
            );
            if (rows.TrueForAll(row => row.Row < (parts - 1) * PredictionTerms.RowsPerTerm))
                return [.. rows.OrderBy(row => row.Row)];
        }
    }

    /// <summary>
    /// Returns the oldest or newest rows of a filter, in that order. Blocks can overlap by a moment, so a row at the limit may have an
    /// older one after it.
    /// </summary>
    public async Task<List<PredictionRecord>> TakeAsync(
        RowFilter filter,
        int limit,
        bool withInputs,
        bool isNewestFirst = false
    )
    {
        if (limit <= 0)
            return [];

        await Sql.RunAsync();
        var rows = _hasEarlierRows ? await Earlier.TakeAsync(filter, limit, isNewestFirst) : [];
        var wanted = (long)rows.Count + limit;
        ScanCursor? cursor = null;
        for (var page = (limit / PredictionBlock.MaxRows) + 2; rows.Count < wanted; page *= 2)
        {
            page = Math.Min(page, BlocksPerPage);
            (var blocks, cursor) = await Blocks.ScanAsync(
                filter,
                cursor,
                page,
                withInputs,
                isNewestFirst
            );
            rows.AddRange(
                blocks
                    .TakeWhile(_ => rows.Count < wanted)
                    .SelectMany(block => block.Select(filter.Includes))
            );
            if (cursor is null)
                break;
        }

        return
        [
            .. WithoutMoved(rows)
                .OrderBy(row => isNewestFirst ? -row.Request.At : row.Request.At)
                .ThenBy(row => row.Request.Id, StringComparer.Ordinal)
                .ThenBy(row => row.Row)
                .Take(limit),
        ];
    }

    public async Task<long> CountAsync(RowFilter filter, long limit)
    {
        var count = await Blocks.CountAsync(filter, limit);
        if (_hasEarlierRows && count < limit)
            count += await Earlier.CountAsync(filter, limit - count);
        return Math.Min(count, limit);
    }

    /// <inheritdoc cref="PredictionBlocks.FindSurplusAsync"/>
    public async Task<long?> FindSurplusAsync(int keep) =>
        await Blocks.FindSurplusAsync(keep)
        ?? (_hasEarlierRows ? await Earlier.FindSurplusAsync(keep) : null);

    /// <summary>Lets the changes to the rows join the next statements. The rows must not be used afterwards.</summary>
    public void DeferChanges()
    {
        Earlier.Save();
        Blocks.Save();
    }

    public Task SaveAsync()
    {
        DeferChanges();
        return Sql.RunAsync();
    }

    private async Task<(List<PredictionRecord> Rows, ScanCursor? Next, bool IsLast)> ReadPageAsync(
        RowFilter filter,
        ScanCursor? cursor
    )
    {
        // The migration could move a row behind the cursor, so the blocks are scanned only once no such row is left.
        await Sql.RunAsync();
        if (
            cursor is null
            && _hasEarlierRows
            && await Earlier.TakeAsync(filter, EarlierRowsPerPage, isNewestFirst: false)
                is [_, ..] rows
        )
            return (rows, null, false);

        var (blocks, next) = await Blocks.ScanAsync(
            filter,
            cursor,
            BlocksPerPage,
            withInputs: true
        );
        return ([.. blocks.SelectMany(block => block.Select(filter.Includes))], next, next is null);
    }

    private async Task<List<PredictionRecord>> FindAsync(
        long[] terms,
        Func<PredictionRecord, bool> isWanted,
        Func<Task<List<PredictionRecord>>> findEarlier,
        int blocksPerTerm = int.MaxValue,
        bool withInputs = false
    )
    {
        List<PredictionRecord> rows = [];
        var blocks = await Blocks.FindAsync(terms, blocksPerTerm, withInputs);
        if (_hasEarlierRows)
        {
            // The blocks are read last, so that a row that is being moved is found at least once.
            rows = await findEarlier();
            blocks = await Blocks.FindAsync(terms, blocksPerTerm, withInputs);
        }

        rows.AddRange(blocks.SelectMany(block => block.Select(isWanted)));
        return WithoutMoved(rows);
    }

    private List<PredictionRecord> WithoutMoved(List<PredictionRecord> rows) =>
        _hasEarlierRows
            ? [.. Enumerable.Reverse(rows).DistinctBy(row => row.Identity).Reverse()]
            : rows;
}
