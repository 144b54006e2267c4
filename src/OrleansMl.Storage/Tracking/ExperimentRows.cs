using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Tracking;

/// <summary>Reads, inserts and locks the rows of experiments.</summary>
internal sealed class ExperimentRows(Database database, TimeProvider time)
{
    private const int MaxExperimentTags = 1000;
    private const string ExperimentColumns =
        "id, project, name, artifact_location, is_default, tags, created_at, updated_at, deleted_at";

    public static string TagsJson(Dictionary<string, string> tags)
    {
        TrackingRules.CheckPairs(tags, TrackingRules.MaxExperimentTagLength, "tags");
        return tags.Count <= MaxExperimentTags
            ? DatabaseText.Json(tags)
            : throw new InvalidInputException(
                $"An experiment can have at most {MaxExperimentTags} tags, got {tags.Count}."
            );
    }

    public Task<List<Experiment>> SelectAsync(
        string condition,
        object value,
        CancellationToken token
    ) =>
        database.QueryAsync(
            "read experiments",
            $"SELECT {ExperimentColumns} FROM oml_experiment WHERE {condition} ORDER BY id",
            ReadExperiment,
            token,
            ("value", value)
        );

    public async Task<Experiment?> InsertAsync(
        DbConnection connection,
        string project,
        string name,
        string? location,
        string tags,
        bool isDefault,
        CancellationToken token
    )
    {
        var rows = await connection.QueryAsync(
            $"INSERT INTO oml_experiment (project, name, artifact_location, is_default, tags, created_at, updated_at) VALUES (@project, @name, @location, @default, @tags, @now, @now) ON CONFLICT DO NOTHING RETURNING {ExperimentColumns}",
            ReadExperiment,
            token,
            ("project", project),
            ("name", name),
            ("location", location),
            ("default", isDefault ? 1L : 0L),
            ("tags", tags),
            ("now", time.GetUtcNow().ToUnixTimeMilliseconds())
        );
        return rows.SingleOrDefault();
    }

    public async Task<Experiment> LockAsync(
        DbConnection connection,
        long id,
        CancellationToken token
    )
    {
        var rows = await connection.QueryAsync(
            database.LockRow(
                $"SELECT {ExperimentColumns} FROM oml_experiment WHERE id = @id AND coalesce(deleted_at, 1) > 0"
            ),
            ReadExperiment,
            token,
            ("id", id)
        );
        return rows.SingleOrDefault() ?? throw TrackingErrors.NoExperiment(id);
    }

    public async Task<Experiment> LockActiveAsync(
        DbConnection connection,
        long id,
        CancellationToken token
    ) =>
        await LockAsync(connection, id, token) is { IsDeleted: false } experiment
            ? experiment
            : throw TrackingErrors.ExperimentDeleted(id);

    private static Experiment ReadExperiment(DbDataReader row) =>
        new()
        {
            Id = row.GetInt64(0),
            Project = row.GetString(1),
            Name = row.GetString(2),
            ArtifactLocation = RunReader.TextOrNull(row, 3)
                ?? Invariant($"mlflow-artifacts:/{row.GetInt64(0)}"),
            IsDefault = row.GetInt64(4) == 1,
            Tags = DatabaseText.Parse<Dictionary<string, string>>(row.GetString(5)),
            CreationTime = row.GetInt64(6),
            LastUpdateTime = row.GetInt64(7),
            IsDeleted = !row.IsDBNull(8),
        };
}
