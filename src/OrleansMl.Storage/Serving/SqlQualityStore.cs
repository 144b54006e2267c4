using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving;

/// <inheritdoc/>
internal sealed class SqlQualityStore(Database database, TimeProvider time) : IQualityStore
{
    private const int MaxGroupedOutcomes = 2_000;

    private readonly GroupedWrites<
        (string Model, QualityPeriod Window),
        JoinRequest,
        JoinStatus[]
    > _joins = new(
        database,
        time,
        "join outcomes",
        MaxGroupedOutcomes,
        (connection, _, requests, token) => JoinGroupAsync(database, connection, requests, token)
    );

    public async Task<int> AddAsync(
        JoinContext context,
        IReadOnlyList<LoggedPrediction> predictions,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await database.TransactAsync(
                "store predictions",
                (connection, token) =>
                    new PredictionRows(database, connection, context).AddAsync(predictions, token),
                cancellationToken
            );
        }
        catch (DbException error) when (DatabaseRetry.IsCausedByRow(error))
        {
            throw new InvalidInputException($"The database rejected a row: {error.Message}", error);
        }
    }

    public Task<JoinStatus[]> JoinAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    ) =>
        _joins.WriteAsync(
            (context.Model, context.Window),
            new JoinRequest(context, outcomes),
            outcomes.Count,
            cancellationToken
        );

    public Task<int> CorrectAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "correct outcomes",
            async (connection, token) =>
            {
                var statuses = await new PredictionRows(database, connection, context).ReviseAsync(
                    [.. outcomes.Select(outcome => outcome with { IsCorrection = true })],
                    token
                );
                return statuses.Count(status => status is JoinStatus.Corrected);
            },
            cancellationToken
        );

    public async Task<IReadOnlyList<QualityWindow>> ReadByPredictionAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read quality metrics",
            "SELECT version, period, tally FROM oml_quality_sums WHERE model = @model AND kind = @kind AND period >= @begin AND part = @seconds ORDER BY period, version",
            row => new QualityWindow(
                (int)row.GetInt64(0),
                "",
                row.GetInt64(1),
                seconds,
                QualitySumsRow.Parse(row.GetString(2))
            ),
            cancellationToken,
            ("model", model),
            ("kind", QualitySumsRow.NameOf(SumsKind.Prediction)),
            ("seconds", (long)seconds),
            ("begin", from)
        );

    public Task ForgetByPredictionAsync(
        string model,
        long before,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "delete quality metrics",
            "DELETE FROM oml_quality_sums WHERE model = @model AND kind = @kind AND period < @before",
            cancellationToken,
            ("model", model),
            ("kind", QualitySumsRow.NameOf(SumsKind.Prediction)),
            ("before", before)
        );

    public Task<IReadOnlyList<StepSums>> ReadStepsAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    ) =>
        QualitySumsRow.ReadStepsAsync(
            database,
            model,
            SumsKind.Step,
            experiment,
            cancellationToken
        );

    public Task CountAsync(
        string model,
        QualityWindow window,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "count outcomes",
            async (connection, token) =>
            {
                await QualitySumsRow.ApplyAsync(
                    connection,
                    model,
                    QualityChange.OfWindow(window),
                    token
                );
                return true;
            },
            cancellationToken
        );

    public async Task<IReadOnlyDictionary<int, MetricSums>> ReadExperimentAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    )
    {
        var versions = await database.QueryAsync(
            "read quality metrics",
            "SELECT version, tally FROM oml_quality_experiment WHERE model = @model AND experiment = @experiment",
            row =>
                KeyValuePair.Create((int)row.GetInt64(0), QualitySumsRow.Parse(row.GetString(1))),
            cancellationToken,
            ("model", model),
            ("experiment", experiment)
        );
        return versions.ToDictionary();
    }

    public async Task<IReadOnlyList<QualityWindow>> ReadAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read quality metrics",
            "SELECT version, reference, window_begin, tally FROM oml_quality_window WHERE model = @model AND window_seconds = @seconds AND window_begin >= @begin ORDER BY window_begin, version, reference",
            row => new QualityWindow(
                (int)row.GetInt64(0),
                row.GetString(1),
                row.GetInt64(2),
                seconds,
                QualitySumsRow.Parse(row.GetString(3))
            ),
            cancellationToken,
            ("model", model),
            ("seconds", (long)seconds),
            ("begin", from)
        );

    public Task ForgetAsync(
        string model,
        DateTimeOffset before,
        int keep,
        long windowsBefore,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "delete predictions",
            async (connection, token) =>
            {
                var newest =
                    keep == int.MaxValue
                        ? null
                        : await connection.ScalarAsync(
                            "SELECT predicted_at FROM oml_quality_prediction WHERE model = @model ORDER BY predicted_at DESC LIMIT 1 OFFSET @keep",
                            token,
                            ("model", model),
                            ("keep", (long)keep)
                        );
                var gone = await connection.RunAsync(
                    "DELETE FROM oml_quality_prediction WHERE model = @model AND predicted_at < @before AND (row_state IS NULL OR row_state = 2)",
                    token,
                    ("model", model),
                    (
                        "before",
                        Math.Max(
                            before.ToUnixTimeMilliseconds(),
                            newest is null ? long.MinValue : (long)newest + 1
                        )
                    )
                );
                return gone
                    + await connection.RunAsync(
                        "DELETE FROM oml_quality_window WHERE model = @model AND window_begin < @begin",
                        token,
                        ("model", model),
                        ("begin", windowsBefore)
                    );
            },
            cancellationToken
        );

    private static Task<JoinStatus[][]> JoinGroupAsync(
        Database database,
        DbConnection connection,
        IReadOnlyList<JoinRequest> requests,
        CancellationToken cancellationToken
    )
    {
        var evaluators = requests
            .SelectMany(request => request.Context.Evaluators)
            .DistinctBy(version => version.Key)
            .ToDictionary();
        var context = requests[0].Context with { Evaluators = evaluators };
        return new PredictionRows(database, connection, context).JoinAsync(
            requests,
            cancellationToken
        );
    }
}
