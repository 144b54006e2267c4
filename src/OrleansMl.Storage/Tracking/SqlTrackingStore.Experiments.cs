using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Tracking;

internal sealed partial class SqlTrackingStore
{
    private readonly ExperimentRows _experiments = new(database, time);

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
        var json = ExperimentRows.TagsJson(
            tags.Reverse().DistinctBy(tag => tag.Key).ToDictionary()
        );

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
                        Invariant(
                            $"Project '{project}' has {count} experiments, the limit set by Storage:Tracking:MaxExperiments. Log to an existing experiment, or raise the limit."
                        )
                    );

                var created = await _experiments.InsertAsync(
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
                var location = Invariant(
                    $"{options.DefaultArtifactRoot.TrimEnd('/')}/{created.Id}"
                );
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
                _experiments.InsertAsync(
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
                await _experiments.SelectAsync(
                    "project = @value AND is_default = 1",
                    project,
                    cancellationToken
                )
            ).SingleOrDefault();
    }

    public async Task<Experiment?> FindExperimentAsync(
        long id,
        CancellationToken cancellationToken
    ) => (await _experiments.SelectAsync("id = @value", id, cancellationToken)).SingleOrDefault();

    public async Task<Experiment?> FindExperimentAsync(
        string name,
        CancellationToken cancellationToken
    ) =>
        (
            await _experiments.SelectAsync("name = @value", name, cancellationToken)
        ).SingleOrDefault();

    public async Task<IReadOnlyList<Experiment>> ListExperimentsAsync(
        IReadOnlyCollection<string>? projects,
        CancellationToken cancellationToken
    ) =>
        projects is null
            ? await _experiments.SelectAsync("id >= @value", 0L, cancellationToken)
            : await _experiments.SelectAsync(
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
                await _experiments.LockActiveAsync(connection, id, token);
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
                    await _experiments.LockActiveAsync(connection, id, token)
                ).Tags.ToDictionary();
                if (value is not null)
                    tags[key] = value;
                else if (!tags.Remove(key))
                    throw new NotFoundException(
                        Invariant($"No tag with name: {key} in experiment with id {id}.")
                    );

                return await connection.RunAsync(
                    "UPDATE oml_experiment SET tags = @tags WHERE id = @id",
                    token,
                    ("id", id),
                    ("tags", ExperimentRows.TagsJson(tags))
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
                var experiment = await _experiments.LockAsync(connection, id, token);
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
}
