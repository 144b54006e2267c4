using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

internal sealed partial class SqlTrackingStore
{
    private const int MaxExperimentTags = 1000;
    private const string ExperimentColumns =
        "id, project, name, artifact_location, is_default, tags, created_at, updated_at, deleted_at";

    public async Task<Experiment?> CreateExperimentAsync(
        string project,
        string name,
        string? artifactLocation,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken cancellationToken
    )
    {
        TrackingRules.CheckLength(name, TrackingRules.MaxNameLength, "name");
        TrackingRules.CheckLength(artifactLocation, 2048, "artifact_location");
        var json = TagsJson(tags.Reverse().DistinctBy(tag => tag.Key).ToDictionary());

        // Reserves the default experiment's name.
        await GetDefaultExperimentAsync(project, cancellationToken);
        return await database.TransactOnceAsync(
            "create an experiment",
            async (connection, token) =>
            {
                var count = (long)
                    (
                        await connection.ScalarAsync(
                            "SELECT count(*) FROM oml_experiment WHERE project = @project",
                            token,
                            ("project", project)
                        )
                    )!;
                if (count >= options.MaxExperiments)
                    throw new ConflictException(
                        $"Project '{project}' has {count} experiments, the limit set by Storage:Tracking:MaxExperiments. Log to an existing experiment, or raise the limit."
                    );

                var created = await InsertExperimentAsync(
                    connection,
                    project,
                    name,
                    artifactLocation,
                    json,
                    isDefault: false,
                    token
                );
                if (
                    created is null
                    || artifactLocation is not null
                    || options.DefaultArtifactRoot.Length == 0
                )
                    return created;

                // The location is stored, so that the experiment keeps its files if the option changes.
                var location = $"{options.DefaultArtifactRoot.TrimEnd('/')}/{created.Id}";
                await connection.RunAsync(
                    "UPDATE oml_experiment SET artifact_location = @location WHERE id = @id",
                    token,
                    ("location", location),
                    ("id", created.Id)
                );
                return created with { ArtifactLocation = location };
            },
            cancellationToken
        );
    }

    public async Task<Experiment> GetDefaultExperimentAsync(
        string project,
        CancellationToken cancellationToken
    )
    {
        if (await FindAsync() is { } known)
            return known;

        var name =
            project == ProjectSnapshot.DefaultName
                ? Experiment.DefaultName
                : $"{project}.{Experiment.DefaultName}";
        return await database.ExecuteAsync(
                "create a default experiment",
                (connection, token) =>
                    InsertExperimentAsync(
                        connection,
                        project,
                        name,
                        null,
                        "{}",
                        isDefault: true,
                        token
                    ),
                cancellationToken
            )
            ?? await FindAsync()
            ?? throw new ConflictException(
                $"The default experiment of project '{project}' cannot be created, because the name '{name}' is taken. Rename the experiment that has this name."
            );

        async Task<Experiment?> FindAsync() =>
            (
                await SelectExperimentsAsync(
                    "project = @value AND is_default = 1",
                    project,
                    cancellationToken
                )
            ).SingleOrDefault();
    }

    public async Task<Experiment?> FindExperimentAsync(
        long id,
        CancellationToken cancellationToken
    ) => (await SelectExperimentsAsync("id = @value", id, cancellationToken)).SingleOrDefault();

    public async Task<Experiment?> FindExperimentAsync(
        string name,
        CancellationToken cancellationToken
    ) => (await SelectExperimentsAsync("name = @value", name, cancellationToken)).SingleOrDefault();

    public async Task<IReadOnlyList<Experiment>> ListExperimentsAsync(
        IReadOnlyCollection<string>? projects,
        CancellationToken cancellationToken
    ) =>
        projects is null
            ? await SelectExperimentsAsync("id >= @value", 0L, cancellationToken)
            : await SelectExperimentsAsync(
                dialect.In("project", "@value"),
                dialect.List(projects),
                cancellationToken
            );

    public Task<bool> RenameExperimentAsync(
        long id,
        string name,
        CancellationToken cancellationToken
    )
    {
        TrackingRules.CheckLength(name, TrackingRules.MaxNameLength, "new_name");
        return database.TransactAsync(
            "rename an experiment",
            async (connection, token) =>
            {
                await LockActiveExperimentAsync(connection, id, token);
                return 1
                    == await connection.RunAsync(
                        "UPDATE oml_experiment SET name = @name, updated_at = @now WHERE id = @id AND NOT EXISTS (SELECT 1 FROM oml_experiment WHERE name = @name AND id <> @id)",
                        token,
                        ("id", id),
                        ("name", name),
                        ("now", Now)
                    );
            },
            cancellationToken
        );
    }

    public Task SetExperimentTagAsync(
        long id,
        string key,
        string? value,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "change an experiment's tag",
            async (connection, token) =>
            {
                var tags = (
                    await LockActiveExperimentAsync(connection, id, token)
                ).Tags.ToDictionary();
                if (value is not null)
                    tags[key] = value;
                else if (!tags.Remove(key))
                    throw new NotFoundException(
                        $"No tag with name: {key} in experiment with id {id}."
                    );

                return await connection.RunAsync(
                    "UPDATE oml_experiment SET tags = @tags WHERE id = @id",
                    token,
                    ("id", id),
                    ("tags", TagsJson(tags))
                );
            },
            cancellationToken
        );

    public Task SetExperimentDeletedAsync(
        long id,
        bool isDeleted,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "delete or restore an experiment",
            async (connection, token) =>
            {
                var experiment = await LockExperimentAsync(connection, id, token);
                if (experiment.IsDeleted == isDeleted)
                    return 0;
                if (experiment.IsDefault)
                    throw new InvalidInputException(
                        "The default experiment cannot be deleted, because it receives the runs that do not specify an experiment. Delete the experiment's runs instead."
                    );

                var (deletedAt, affected) = isDeleted
                    ? ("@now", "deleted_at IS NULL")
                    : ("NULL", "coalesce(deleted_at, 0) > 0");
                await connection.RunAsync(
                    $"UPDATE oml_experiment SET deleted_at = {deletedAt}, updated_at = @now WHERE id = @id",
                    token,
                    ("id", id),
                    ("now", Now)
                );
                return await connection.RunAsync(
                    $"UPDATE oml_tracked_run SET deleted_at = {deletedAt} WHERE experiment = @id AND {affected}",
                    token,
                    ("id", id),
                    ("now", Now)
                );
            },
            cancellationToken
        );

    private static string TagsJson(Dictionary<string, string> tags)
    {
        TrackingRules.CheckPairs(tags, TrackingRules.MaxExperimentTagLength, "tags");
        return tags.Count <= MaxExperimentTags
            ? DatabaseText.Json(tags)
            : throw new InvalidInputException(
                $"An experiment can have at most {MaxExperimentTags} tags, got {tags.Count}."
            );
    }

    private static Experiment ReadExperiment(DbDataReader row) =>
        new()
        {
            Id = row.GetInt64(0),
            Project = row.GetString(1),
            Name = row.GetString(2),
            ArtifactLocation =
                RunReader.TextOrNull(row, 3) ?? $"mlflow-artifacts:/{row.GetInt64(0)}",
            IsDefault = row.GetInt64(4) == 1,
            Tags = DatabaseText.Parse<Dictionary<string, string>>(row.GetString(5)),
            CreationTime = row.GetInt64(6),
            LastUpdateTime = row.GetInt64(7),
            IsDeleted = !row.IsDBNull(8),
        };

    private Task<List<Experiment>> SelectExperimentsAsync(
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

    private async Task<Experiment?> InsertExperimentAsync(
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
            ("now", Now)
        );
        return rows.SingleOrDefault();
    }

    private async Task<Experiment> LockExperimentAsync(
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

    private async Task<Experiment> LockActiveExperimentAsync(
        DbConnection connection,
        long id,
        CancellationToken token
    ) =>
        await LockExperimentAsync(connection, id, token) is { IsDeleted: false } experiment
            ? experiment
            : throw TrackingErrors.ExperimentDeleted(id);
}
