using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <summary>Reads metric histories for charts.</summary>
internal sealed partial class SqlTrackingStore
{
    public Task<IReadOnlyList<string>> ListCurveKeysAsync(
        IReadOnlyList<string> runIds,
        CancellationToken cancellationToken
    ) =>
        ReadAsync<IReadOnlyList<string>>(
            "list the curves of runs",
            async (connection, token) =>
                // Autologging stores a final score twice, for the run and for its model, which is not a curve.
                await connection.QueryAsync(
                    $"""
                    SELECT DISTINCT m.key FROM oml_run_metric m
                    WHERE m.run IN (SELECT seq FROM oml_tracked_run WHERE {dialect.In(
                        "id",
                        "@ids"
                    )})
                    AND (SELECT 1 FROM oml_run_point p WHERE p.run = m.run AND p.key = m.key AND (p.step <> m.step OR p.value <> m.value) LIMIT 1) IS NOT NULL
                    ORDER BY m.key
                    """,
                    row => row.GetString(0),
                    token,
                    ("ids", dialect.List(runIds))
                ),
            cancellationToken
        );

    public Task<IReadOnlyList<TrackedCurve>> GetCurvesAsync(
        IReadOnlyList<string> runIds,
        IReadOnlyList<string> keys,
        int maxPoints,
        CancellationToken cancellationToken
    ) =>
        ReadAsync<IReadOnlyList<TrackedCurve>>(
            "read the curves of runs",
            async (connection, token) =>
            {
                var sizes = await connection.QueryAsync(
                    $"""
                    SELECT (SELECT id FROM oml_tracked_run WHERE seq = m.run), m.key, (SELECT count(*) FROM oml_run_point p WHERE p.run = m.run AND p.key = m.key)
                    FROM oml_run_metric m
                    WHERE m.run IN (SELECT seq FROM oml_tracked_run WHERE {dialect.In(
                        "id",
                        "@ids"
                    )}) AND {dialect.In("m.key", "@keys")}
                    """,
                    row => (Run: row.GetString(0), Key: row.GetString(1), Total: row.GetInt64(2)),
                    token,
                    ("ids", dialect.List(runIds)),
                    ("keys", dialect.List(keys))
                );

                List<TrackedCurve> curves = [];
                foreach (var (run, key, total) in sizes.Where(size => size.Total > 0))
                {
                    var points = await connection.QueryAsync(
                        $"""
                        SELECT {RunReader.MetricColumns}
                        FROM (SELECT {RunReader.MetricColumns}, row_number() OVER (ORDER BY logged_at, step, value) AS n {PointsOfMetric}) AS numbered
                        WHERE (n - 1) % @stride = 0 OR n = @total ORDER BY n
                        """,
                        RunReader.ReadMetric,
                        token,
                        ("id", run),
                        ("key", key),
                        ("stride", (total + maxPoints - 1) / maxPoints),
                        ("total", total)
                    );
                    curves.Add(new TrackedCurve(run, key, points, total));
                }
                return curves;
            },
            cancellationToken
        );
}
