using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Evaluation;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <inheritdoc cref="IScorerStore"/>
internal sealed class SqlScorerStore(Database database, TimeProvider time)
    : IScorerStore,
        ITrackingPurgeListener
{
    private const int MaxVersions = 1000;
    private const int MaxDefinitionLength = 100_000;
    private const string Select =
        "SELECT id, name, version, definition, created_at FROM oml_scorer s WHERE experiment = @experiment";

    public Task<ScorerVersion> RegisterAsync(
        long experimentId,
        string name,
        string definition,
        CancellationToken cancellationToken
    )
    {
        TrackingRules.CheckLength(name, TrackingRules.MaxKeyLength, "name");
        TrackingRules.CheckLength(definition, MaxDefinitionLength, "serialized_scorer");
        return database.TransactOnceAsync(
            "register a scorer",
            async (connection, token) =>
            {
                // The lock on the experiment gives concurrent registrations different numbers.
                (string, object?) experiment = ("experiment", experimentId);
                _ = await connection.ScalarAsync(
                    database.LockRow(
                        "SELECT id FROM oml_experiment WHERE id = @experiment AND deleted_at IS NULL"
                    ),
                    token,
                    experiment
                ) ?? throw TrackingErrors.ExperimentDeleted(experimentId);
                if (
                    (long)
                        (
                            await connection.ScalarAsync(
                                "SELECT count(*) FROM oml_scorer WHERE experiment = @experiment",
                                token,
                                experiment
                            )
                        )! >= MaxVersions
                )
                    throw new ConflictException(
                        $"The experiment has {MaxVersions} scorer versions, which is the limit. Delete old versions."
                    );

                var latest = (
                    await connection.QueryAsync(
                        $"{Select} AND name = @name ORDER BY version DESC LIMIT 1",
                        Read,
                        token,
                        experiment,
                        ("name", name)
                    )
                ).SingleOrDefault();
                var next = new ScorerVersion(
                    latest?.ScorerId ?? Guid.NewGuid().ToString(),
                    name,
                    (latest?.Version ?? 0) + 1,
                    definition,
                    time.GetUtcNow().ToUnixTimeMilliseconds()
                );
                await connection.RunAsync(
                    "INSERT INTO oml_scorer (experiment, name, version, id, created_at, definition) VALUES (@experiment, @name, @version, @id, @now, @definition)",
                    token,
                    experiment,
                    ("name", name),
                    ("version", next.Version),
                    ("id", next.ScorerId),
                    ("now", next.CreatedAt),
                    ("definition", definition)
                );
                return next;
            },
            cancellationToken
        );
    }

    public async Task<IReadOnlyList<ScorerVersion>> ListLatestAsync(
        long experimentId,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list scorers",
            $"{Select} AND version = (SELECT max(version) FROM oml_scorer WHERE experiment = s.experiment AND name = s.name) ORDER BY name",
            Read,
            cancellationToken,
            ("experiment", experimentId)
        );

    public async Task<IReadOnlyList<ScorerVersion>> ListVersionsAsync(
        long experimentId,
        string name,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list a scorer's versions",
            $"{Select} AND name = @name ORDER BY version",
            Read,
            cancellationToken,
            ("experiment", experimentId),
            ("name", name)
        );

    public async Task<bool> DeleteAsync(
        long experimentId,
        string name,
        long? version,
        CancellationToken cancellationToken
    ) =>
        await database.RunAsync(
            "delete a scorer",
            "DELETE FROM oml_scorer WHERE experiment = @experiment AND name = @name AND version BETWEEN @first AND @last",
            cancellationToken,
            ("experiment", experimentId),
            ("name", name),
            ("first", version ?? 1),
            ("last", version ?? long.MaxValue)
        ) > 0;

    public Task PurgeRunAsync(TrackedRunInfo run, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    public Task PurgeExperimentAsync(Experiment experiment, CancellationToken cancellationToken) =>
        database.RunAsync(
            "purge scorers",
            "DELETE FROM oml_scorer WHERE experiment = @experiment",
            cancellationToken,
            ("experiment", experiment.Id)
        );

    private static ScorerVersion Read(DbDataReader row) =>
        new(row.GetString(0), row.GetString(1), row.GetInt64(2), row.GetString(3), row.GetInt64(4));
}
