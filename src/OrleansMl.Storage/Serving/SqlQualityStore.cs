using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;

namespace OrleansMl.Storage.Serving;

/// <inheritdoc/>
internal sealed class SqlQualityStore(Database database, IClusterUpgrade upgrade, TimeProvider time)
    : IQualityStore
{
    private const int MaxGroupedOutcomes = 2_000;
    private const int MaxGroupedPredictions = 4_000;

    // Models share a few writers, so that many of them need neither many connections nor many flushes to disk.
    private readonly int _writers = database is SqliteDatabase ? 1 : 4;

    private readonly GroupedWrites<int, AddRequest, bool> _additions = new(
        database,
        time,
        "store predictions",
        MaxGroupedPredictions,
        (connection, _, requests, token) => AddGroupAsync(database, connection, requests, token)
    );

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

    public async Task AddAsync(
        string model,
        int windowSeconds,
        IReadOnlyList<LoggedPrediction> predictions,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await _additions.WriteAsync(
                (int)((uint)StringComparer.Ordinal.GetHashCode(model) % _writers),
                new(
                    model,
                    windowSeconds,
                    predictions,
                    await upgrade.IsOpenAsync(cancellationToken)
                ),
                predictions.Count,
                cancellationToken
            );
        }
        catch (DbException error) when (DatabaseRetry.IsCausedByRow(error))
        {
            throw new InvalidInputException($"The database rejected a row: {error.Message}", error);
        }
    }

    public async Task<JoinStatus[]> JoinAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    ) =>
        await _joins.WriteAsync(
            (context.Model, context.Window),
            new JoinRequest(context, outcomes, await upgrade.IsOpenAsync(cancellationToken)),
            outcomes.Count,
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

    public async Task ForgetAsync(
        string model,
        DateTimeOffset before,
        int keep,
        long windowsBefore,
        CancellationToken cancellationToken
    )
    {
        const string What = "delete predictions";
        var surplus =
            keep == int.MaxValue
                ? null
                : await PredictionSession.ReadAsync(
                    database,
                    What,
                    model,
                    session => session.FindSurplusAsync(keep),
                    cancellationToken
                );
        await PredictionSession.ChangeAllAsync(
            database,
            What,
            model,
            new(RowKind.Finished)
            {
                Before = Math.Max(before.ToUnixTimeMilliseconds(), surplus + 1 ?? long.MinValue),
            },
            row => row.IsDeleted = true,
            cancellationToken
        );
        await database.RunAsync(
            "delete quality metrics",
            "DELETE FROM oml_quality_window WHERE model = @model AND window_begin < @begin",
            cancellationToken,
            ("model", model),
            ("begin", windowsBefore)
        );
    }

    private static async Task<bool[]> AddGroupAsync(
        Database database,
        DbConnection connection,
        IReadOnlyList<AddRequest> requests,
        CancellationToken cancellationToken
    )
    {
        // Every silo locks the models in this order.
        foreach (
            var (model, windowSeconds, predictions, isUpgrading) in requests.OrderBy(
                request => request.Model,
                StringComparer.Ordinal
            )
        )
        {
            var session = PredictionSession.ForAdding(
                database,
                connection,
                model,
                predictions.Count,
                cancellationToken
            );
            var rows = await NewPredictions.FindAsync(session, predictions);
            if (isUpgrading)
                session.Earlier.Write(rows);
            else
                session.Blocks.Add(session.FirstPosition, rows);

            await QualitySumsRow.ApplyAsync(
                session.Sql.RunAsync,
                model,
                QualityChange.OfPredictions(rows.Select(row => row.Prediction), windowSeconds),
                mayPack: !isUpgrading
            );

            // The open cases of a table change no sums, so nothing has sent their blocks.
            await session.Sql.RunAsync();
        }

        return new bool[requests.Count];
    }

    private static async Task<JoinStatus[][]> JoinGroupAsync(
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
        var session = PredictionSession.ForChanging(
            database,
            connection,
            context.Model,
            positions: 0,
            cancellationToken
        );
        var statuses = await new OutcomeJoin(
            session,
            context,
            mayPack: !requests.Any(request => request.IsUpgrading)
        ).JoinAsync([.. requests.SelectMany(request => request.Outcomes)]);
        return GroupResults.Split(statuses, requests.Select(request => request.Outcomes.Count));
    }
}
