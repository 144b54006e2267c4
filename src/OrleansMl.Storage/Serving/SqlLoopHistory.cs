using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;

namespace OrleansMl.Storage.Serving;

/// <inheritdoc/>
internal sealed class SqlLoopHistory(Database database, TimeProvider time) : ILoopHistory
{
    public Task RecordAsync(
        string model,
        IReadOnlyCollection<LoopEvent> events,
        CancellationToken cancellationToken
    )
    {
        var oldest = (time.GetUtcNow() - ILoopHistory.Retention).ToUnixTimeMilliseconds();
        return database.TransactAsync(
            "record the events of continuous training",
            async (connection, token) =>
            {
                // A model that was purged meanwhile gets no new rows.
                await connection.RunManyAsync(
                    "INSERT INTO oml_retraining_event (model, happened_at, kind, number) SELECT model, @at, @kind, @number FROM oml_retraining WHERE model = @model ON CONFLICT DO NOTHING",
                    [
                        .. events.Select(each =>
                            new (string, object?)[]
                            {
                                ("model", model),
                                ("at", each.At),
                                ("kind", (long)each.Kind),
                                ("number", each.Number),
                            }
                        ),
                    ],
                    token
                );
                return await connection.RunAsync(
                    "DELETE FROM oml_retraining_event WHERE model = @model AND happened_at < @oldest; DELETE FROM oml_expired_predictions WHERE model = @model AND hour_begin < @oldest",
                    token,
                    ("model", model),
                    ("oldest", oldest)
                );
            },
            cancellationToken
        );
    }

    public async Task<IReadOnlyList<LoopEvent>> ReadAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset until,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read the events of continuous training",
            "SELECT kind, happened_at, number FROM oml_retraining_event WHERE model = @model AND happened_at >= @begin AND happened_at < @before",
            row => new LoopEvent((LoopEventKind)row.GetInt64(0), row.GetInt64(1), row.GetInt64(2)),
            cancellationToken,
            ("model", model),
            ("begin", since.ToUnixTimeMilliseconds()),
            ("before", until.ToUnixTimeMilliseconds())
        );

    public Task<(long All, long Open, long Waiting)> CountPredictionsAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset until,
        CancellationToken cancellationToken
    )
    {
        var all = new RowFilter(RowKind.All)
        {
            From = since.ToUnixTimeMilliseconds(),
            Before = until.ToUnixTimeMilliseconds(),
        };
        return PredictionSession.ReadAsync(
            database,
            "count predictions",
            model,
            async session =>
            {
                var expired = await ExpiredPredictions.CountAsync(session.Sql, model, all);

                // A corrected outcome awaits a cycle again, but has its row already.
                var claimed = await session.TakeAsync(
                    all with
                    {
                        Kind = RowKind.ClaimedBefore,
                    },
                    IOutcomeRowStore.MaxCounted,
                    withInputs: false
                );
                var waiting =
                    await CountAsync(RowKind.Joined)
                    - claimed.Count(row => row.State.Outcome is RowOutcome.Joined);
                return (
                    expired + await CountAsync(RowKind.All),
                    await CountAsync(RowKind.Open),
                    Math.Max(0, waiting)
                );

                Task<long> CountAsync(RowKind kind) =>
                    session.CountAsync(all with { Kind = kind }, long.MaxValue);
            },
            cancellationToken
        );
    }
}
