using OrleansMl.Contracts.Erasure;
using OrleansMl.Core.Erasure;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Erasure;

/// <summary>Stores erasures in <c>oml_erasure</c>.</summary>
internal sealed class SqlErasureStore(Database database) : IErasureStore
{
    private static readonly TimeSpan DryRunRetention = TimeSpan.FromDays(7);

    public Task AddAsync(
        ErasureRecord record,
        ErasureState state,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "add an erasure",
            """
            DELETE FROM oml_erasure WHERE is_dry_run = 1 AND created_ticks < @expired;
            INSERT INTO oml_erasure (id, record_id, project, is_dry_run, created_ticks, record, state)
            VALUES (@id, @record_id, @project, @dry, @ticks, @record, @state) ON CONFLICT DO NOTHING
            """,
            cancellationToken,
            ("expired", (state.Receipt.RequestedAt - DryRunRetention).UtcTicks),
            ("id", state.Receipt.Id),
            ("record_id", record.Id),
            ("project", record.Project ?? ""),
            ("dry", state.Receipt.IsDryRun ? 1L : 0L),
            ("ticks", state.Receipt.RequestedAt.UtcTicks),
            ("record", DatabaseText.Json(record)),
            ("state", DatabaseText.Json(state))
        );

    public Task SaveAsync(ErasureState state, CancellationToken cancellationToken) =>
        database.RunAsync(
            "save an erasure",
            "UPDATE oml_erasure SET state = @state WHERE id = @id",
            cancellationToken,
            ("id", state.Receipt.Id),
            ("state", DatabaseText.Json(state))
        );

    public async Task UpdateAsync(
        string id,
        Func<ErasureState, ErasureState> change,
        CancellationToken cancellationToken
    )
    {
        while (
            await database.QueryAsync(
                "read an erasure",
                "SELECT state FROM oml_erasure WHERE id = @id",
                row => row.GetString(0),
                cancellationToken,
                ("id", id)
            )
                is [var stored]
        )
        {
            var updated = await database.RunAsync(
                "update an erasure",
                "UPDATE oml_erasure SET state = @new WHERE id = @id AND state = @old",
                cancellationToken,
                ("id", id),
                ("old", stored),
                ("new", DatabaseText.Json(change(DatabaseText.Parse<ErasureState>(stored))))
            );
            if (updated > 0)
                return;
        }
    }

    public async Task<IReadOnlyList<ErasureState>> ListStatesAsync(
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list erasures",
            "SELECT state FROM oml_erasure WHERE is_dry_run = 0",
            row => DatabaseText.Parse<ErasureState>(row.GetString(0)),
            cancellationToken
        );

    public async Task<IReadOnlyList<ErasureState>> ListStatesAsync(
        ErasureRecord record,
        CancellationToken cancellationToken
    )
    {
        var rows = await database.QueryAsync(
            "list an erasure's tasks",
            "SELECT record, state FROM oml_erasure WHERE record_id = @id AND project = @project AND is_dry_run = 0 ORDER BY created_ticks, id",
            row =>
                (
                    Record: DatabaseText.Parse<ErasureRecord>(row.GetString(0)),
                    State: DatabaseText.Parse<ErasureState>(row.GetString(1))
                ),
            cancellationToken,
            ("id", record.Id),
            ("project", record.Project ?? "")
        );

        // A record from another cluster may have the same ID.
        return
        [
            .. rows.Where(row =>
                    row.Record.Columns.SequenceEqual(record.Columns)
                    && row.Record.Hashes.SequenceEqual(record.Hashes)
                )
                .Select(row => row.State),
        ];
    }

    public async Task<(ErasureRecord Record, ErasureState State)?> FindAsync(
        string id,
        CancellationToken cancellationToken
    )
    {
        var found = await database.QueryAsync(
            "read an erasure",
            """
            SELECT record, state FROM oml_erasure WHERE id = @id OR (record_id = @id AND is_dry_run = 0)
            ORDER BY id = @id DESC, created_ticks DESC LIMIT 1
            """,
            row =>
                (
                    DatabaseText.Parse<ErasureRecord>(row.GetString(0)),
                    DatabaseText.Parse<ErasureState>(row.GetString(1))
                ),
            cancellationToken,
            ("id", id)
        );
        return found is [var erasure] ? erasure : null;
    }

    public async Task<IReadOnlyList<(string Id, ErasureRecord Record)>> ListAsync(
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list erasures",
            "SELECT id, record FROM oml_erasure WHERE is_dry_run = 0 ORDER BY created_ticks, id",
            row => (row.GetString(0), DatabaseText.Parse<ErasureRecord>(row.GetString(1))),
            cancellationToken
        );

    public async Task<(long Count, long Newest)> GetRevisionAsync(
        CancellationToken cancellationToken
    )
    {
        var rows = await database.QueryAsync(
            "count erasures",
            "SELECT count(*), coalesce(max(created_ticks), 0) FROM oml_erasure WHERE is_dry_run = 0",
            row => (row.GetInt64(0), row.GetInt64(1)),
            cancellationToken
        );
        return rows[0];
    }

    public Task DeleteAsync(ErasureRecord record, CancellationToken cancellationToken) =>
        database.RunAsync(
            "delete an erasure",
            "DELETE FROM oml_erasure WHERE record_id = @id AND project = @project",
            cancellationToken,
            ("id", record.Id),
            ("project", record.Project ?? "")
        );
}
