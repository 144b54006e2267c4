using OrleansMl.Storage.Blocks;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// Moves <see cref="EarlierRows"/> into blocks, with their outcomes and claims. It takes the newest first and gives them falling negative
/// positions, so a key's higher positions are always its later predictions.
/// </summary>
internal sealed class PredictionMigration(Database database) : IRowMigration
{
    private const int RowsPerTransaction = 2_000;

    // Until a vacuum, PostgreSQL would otherwise pass all moved rows again for each batch.
    private (string Model, long Time)? _reached;

    public async Task<bool> MoveSomeAsync(CancellationToken cancellationToken)
    {
        if (_reached is null)
        {
            var first = await database.ScalarAsync(
                "find predictions of earlier releases",
                $"SELECT min(model) FROM {EarlierRows.Table}",
                cancellationToken
            );
            if (first is not string next)
                return false;

            _reached = (next, long.MaxValue);
        }

        var (model, time) = _reached.Value;
        var oldest = await database.TransactAsync(
            "move predictions into blocks",
            (connection, token) =>
                MoveAsync(
                    PredictionSession.ForChanging(
                        database,
                        connection,
                        model,
                        RowsPerTransaction,
                        token
                    ),
                    model,
                    time
                ),
            cancellationToken
        );
        _reached = oldest is null ? null : (model, oldest.Value);
        return true;
    }

    /// <summary>Returns the time of the oldest row that it moved; null if none was left.</summary>
    private static async Task<long?> MoveAsync(PredictionSession session, string model, long time)
    {
        // A row without a value is an outcome whose prediction was lost.
        var rows = await session.Sql.QueryAsync(
            new SqlStatement(
                session.Sql.Database.LockRow(
                    $"SELECT {EarlierRows.Columns} FROM {EarlierRows.Table} WHERE model = @model AND predicted_at <= @time ORDER BY predicted_at DESC LIMIT {RowsPerTransaction}"
                ),
                ("model", model),
                ("time", time)
            )
            {
                IsPlannedEachTime = true,
            },
            row =>
                (
                    Identity: (row.GetString(0), (int)row.GetInt64(1)),
                    At: row.GetInt64(4),
                    Record: row.IsDBNull(5) ? null : EarlierRows.Read(row)
                )
        );
        session.Blocks.Add(
            -session.FirstPosition - RowsPerTransaction,
            rows.Select(row => row.Record)
                .OfType<PredictionRecord>()
                .OrderBy(row => row.Request.Id, StringComparer.Ordinal)
                .ThenBy(row => row.Row)
        );
        session.Earlier.Delete(rows.Select(row => row.Identity));
        await session.SaveAsync();
        return rows.Count == 0 ? null : rows[^1].At;
    }
}
