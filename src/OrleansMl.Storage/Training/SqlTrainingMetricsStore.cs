using System.Data.Common;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Training;

/// <inheritdoc/>
internal sealed class SqlTrainingMetricsStore(Database database) : ITrainingMetricsStore
{
    private const int MaxPointsPerAppend = 1000;

    public Task BeginAttemptAsync(
        TrainingRunId run,
        int attempt,
        long resumeStep,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "start recording an attempt's metrics",
            async (connection, token) =>
            {
                // The row lock serializes this with an older attempt's append, which either commits first (its points past the resumed step
                // are deleted below) or is rejected.
                var raised = await connection.RunAsync(
                    "INSERT INTO oml_training_fence (run, attempt) VALUES (@run, @attempt) ON CONFLICT (run) DO UPDATE SET attempt = excluded.attempt WHERE oml_training_fence.attempt < excluded.attempt",
                    token,
                    ("run", run.Value),
                    ("attempt", attempt)
                );
                if (raised == 0)
                {
                    // Beginning the same attempt again is a retry, so keep its points.
                    await CheckFenceAsync(connection, run, attempt, token);
                    return 0;
                }
                return await connection.RunAsync(
                    "DELETE FROM oml_metric_point WHERE run = @run AND step > @step",
                    token,
                    ("run", run.Value),
                    ("step", resumeStep)
                );
            },
            cancellationToken
        );

    public Task AppendAsync(
        TrainingRunId run,
        int attempt,
        IReadOnlyList<MetricPoint> points,
        CancellationToken cancellationToken
    )
    {
        if (points.Count > MaxPointsPerAppend)
            throw new InvalidInputException(
                $"Run '{run}' cannot append {points.Count} metric points at once; the limit is {MaxPointsPerAppend}. Append them in smaller batches."
            );
        return database.TransactAsync(
            "append metrics",
            async (connection, token) =>
            {
                await CheckFenceAsync(connection, run, attempt, token);
                return await connection.RunManyAsync(
                    "INSERT INTO oml_metric_point (run, series, step, epoch, elapsed_seconds, metrics) VALUES (@run, @series, @step, @epoch, @elapsed, @metrics) ON CONFLICT (run, series, step) DO UPDATE SET epoch = excluded.epoch, elapsed_seconds = excluded.elapsed_seconds, metrics = excluded.metrics",
                    [
                        .. points.Select(
                            (string, object?)[] (point) =>
                                [
                                    ("run", run.Value),
                                    ("series", point.Series),
                                    ("step", point.Step),
                                    ("epoch", point.Epoch),
                                    ("elapsed", point.ElapsedSeconds),
                                    ("metrics", DatabaseText.Json(point.Values)),
                                ]
                        ),
                    ],
                    token
                );
            },
            cancellationToken
        );
    }

    public async Task<IReadOnlyList<MetricPoint>> ReadAsync(
        TrainingRunId run,
        string? series,
        int limit,
        CancellationToken cancellationToken
    )
    {
        if (limit < 1)
            throw new InvalidInputException(
                Invariant($"The metric point limit must be at least 1, got {limit}.")
            );
        var points = await database.ExecuteAsync(
            "read metrics",
            async (connection, token) =>
            {
                var counts = await connection.QueryAsync(
                    "SELECT series, count(*) FROM oml_metric_point WHERE run = @run GROUP BY series ORDER BY series",
                    row => (Series: row.GetString(0), Count: row.GetInt64(1)),
                    token,
                    ("run", run.Value)
                );
                counts.RemoveAll(row => series is not null && row.Series != series);
                var shares = SeriesShares.Of([.. counts.Select(row => row.Count)], limit);
                var read = new List<MetricPoint>();
                for (var i = 0; i < counts.Count; i++)
                {
                    if (shares[i] > 0)
                        read.AddRange(
                            await ReadThinnedAsync(
                                connection,
                                run,
                                counts[i].Series,
                                shares[i],
                                token
                            )
                        );
                }
                return read;
            },
            cancellationToken
        );
        return
        [
            .. points
                .OrderBy(point => point.Step)
                .ThenBy(point => point.Series, StringComparer.Ordinal),
        ];
    }

    private static Task<List<MetricPoint>> ReadThinnedAsync(
        DbConnection connection,
        TrainingRunId run,
        string series,
        long limit,
        CancellationToken token
    )
    {
        // Row i of n stays when some j below the limit L maps to it: i = floor(j (n-1) / (L-1)), both ends included. The
        // nullifs keep a planner that evaluates every branch from dividing by zero.
        const string Sql = """
            SELECT step, epoch, elapsed_seconds, metrics
            FROM (
                SELECT step, epoch, elapsed_seconds, metrics,
                       row_number() OVER (ORDER BY step) - 1 AS i, count(*) OVER () AS n
                FROM oml_metric_point
                WHERE run = @run AND series = @series
            ) AS numbered
            WHERE n <= @limit
               OR (@limit = 1 AND i = n - 1)
               OR (@limit > 1
                   AND i = ((i * (@limit - 1) + n - 2) / nullif(n - 1, 0)) * (n - 1) / nullif(@limit - 1, 0))
            ORDER BY step
            """;
        return connection.QueryAsync(
            Sql,
            row => new MetricPoint
            {
                Step = row.GetInt64(0),
                Epoch = row.GetInt32(1),
                Series = series,
                ElapsedSeconds = row.GetDouble(2),
                Values = DatabaseText.Parse<Dictionary<string, double>>(row.GetString(3)),
            },
            token,
            ("run", run.Value),
            ("series", series),
            ("limit", limit)
        );
    }

    /// <summary>Locks the fence row until the transaction ends, and rejects all but the current attempt.</summary>
    private async Task CheckFenceAsync(
        DbConnection connection,
        TrainingRunId run,
        int attempt,
        CancellationToken token
    )
    {
        var current = await connection.ScalarAsync(
            database.LockRow("SELECT attempt FROM oml_training_fence WHERE run = @run"),
            token,
            ("run", run.Value)
        );
        if (current is null)
            throw new ConflictException(
                Invariant(
                    $"Attempt {attempt} of run '{run}' has not started. Start it before sending its metrics."
                )
            );
        var newest = Convert.ToInt32(current, CultureInfo.InvariantCulture);
        if (attempt < newest)
            throw new StaleAttemptException(
                Invariant(
                    $"Attempt {attempt} of run '{run}' is stale: attempt {newest} has started. Metrics of the stale attempt are rejected."
                )
            );
        if (attempt > newest)
            throw new ConflictException(
                Invariant(
                    $"Attempt {attempt} of run '{run}' has not started (the latest attempt is {newest}). Start it before sending its metrics."
                )
            );
    }
}
