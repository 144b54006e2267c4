using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.History;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving;
using OrleansMl.Storage.Serving.Predictions;

namespace OrleansMl.Storage.Deletion;

/// <summary>A trashed topic or registry row is hidden by a leading <c>~</c> in its key, which no valid name has.</summary>
internal sealed class SqlResourceRows(Database database, ITrackingRetention tracking)
    : IResourceRows
{
    // A search's copy has a child run for each trial.
    private const string RunWithTrials = $"""
        SELECT seq FROM oml_tracked_run WHERE id = @name UNION ALL
        SELECT parent.run FROM oml_run_value parent
        JOIN oml_run_value trial ON trial.run = parent.run AND trial.kind = 1 AND trial.key = '{MirroredRun.KindTag}' AND trial.value = 'trial'
        WHERE parent.experiment = (SELECT experiment FROM oml_tracked_run WHERE id = @name)
        AND parent.kind = 1 AND parent.key = '{TrackingTags.ParentRunId}' AND parent.value = @name
        """;

    private const string ExperimentId = "CAST(@name AS BIGINT)";

    // The trash decides when a run is purged, so the deletion time must never expire.
    private const string Never = "9223372036854775807";

    private const string IsTrashedTopic = "EXISTS (SELECT 1 FROM oml_topic WHERE topic = @hidden)";

    private const string OfVersion = "model IN (@name, @hidden) AND version = @version";
    private const string Sums = "oml_quality_sums";
    private const string Retraining = "oml_retraining";

    private static readonly string[] OutcomeTables =
    [
        "oml_feedback",
        "oml_feedback_tally",
        "oml_quality_window",
        "oml_quality_experiment",
    ];

    // With continuous training, outcomes arrive after their version was pruned, and alerts judge all versions as one series.
    private static readonly string[] PurgeVersion =
    [
        .. DeleteFrom([.. OutcomeTables, "oml_registered_version"], OfVersion),
        $"DELETE FROM {Sums} WHERE {OfVersion} AND NOT (kind = '{QualitySumsRow.NameOf(SumsKind.Prediction)}' AND EXISTS (SELECT 1 FROM {Retraining} WHERE model = @name))",
    ];

    public Task TrashAsync(ResourceRef resource, CancellationToken cancellationToken) =>
        RunAsync(
            resource,
            resource.Kind switch
            {
                DeletionKinds.Model when resource.Version() is not null =>
                [
                    "UPDATE oml_registered_version SET model = @hidden WHERE model = @name AND version = @version",
                ],
                DeletionKinds.Model =>
                [
                    "DELETE FROM oml_registered_model WHERE model = @hidden AND EXISTS (SELECT 1 FROM oml_registered_model WHERE model = @name)",
                    "UPDATE oml_registered_model SET model = @hidden, name = @hidden || '~' || name WHERE model = @name",
                ],
                // The events stay where they are, since moving them would need disk space. Nothing reads them without their partitions.
                DeletionKinds.Topic =>
                [
                    "UPDATE oml_topic SET topic = @hidden WHERE topic = @name",
                    "UPDATE oml_event_partition SET topic = @hidden WHERE topic = @name",
                    .. DeleteFrom(
                        [
                            "oml_event_cursor",
                            "oml_event_member",
                            "oml_event_dead",
                            "oml_event_group",
                            "oml_learner_range",
                            "oml_learner_key",
                        ],
                        "topic = @name"
                    ),
                ],
                DeletionKinds.TrackedRun =>
                [
                    $"UPDATE oml_tracked_run SET deleted_at = {Never} WHERE deleted_at IS NULL AND seq IN ({RunWithTrials})",
                ],
                DeletionKinds.Experiment =>
                [
                    $"UPDATE oml_experiment SET deleted_at = {Never} WHERE id = {ExperimentId} AND coalesce(deleted_at, 1) > 0",
                    $"UPDATE oml_tracked_run SET deleted_at = {Never} - 1 WHERE experiment = {ExperimentId} AND deleted_at IS NULL",
                ],
                _ => throw NoRows(resource),
            },
            cancellationToken
        );

    public async Task RestoreAsync(ResourceRef resource, CancellationToken cancellationToken)
    {
        if (resource.Kind == DeletionKinds.Model && resource.Version() is null)
            await RequireFreeRegistryNameAsync(resource, cancellationToken);

        await RunAsync(
            resource,
            resource.Kind switch
            {
                DeletionKinds.Model when resource.Version() is not null =>
                [
                    "UPDATE oml_registered_version SET model = @name WHERE model = @hidden AND version = @version",
                ],
                DeletionKinds.Model =>
                [
                    "UPDATE oml_registered_model SET model = @name, name = substr(name, length(model) + 2) WHERE model = @hidden",
                ],
                DeletionKinds.Topic =>
                [
                    "UPDATE oml_topic SET topic = @name WHERE topic = @hidden",
                    "UPDATE oml_event_partition SET topic = @name WHERE topic = @hidden",
                ],
                // In a deleted experiment, the run comes back when the experiment does.
                DeletionKinds.TrackedRun =>
                [
                    $"UPDATE oml_tracked_run SET deleted_at = (SELECT {Never} - 1 FROM oml_experiment e WHERE e.id = oml_tracked_run.experiment AND e.deleted_at IS NOT NULL) WHERE deleted_at > 0 AND seq IN ({RunWithTrials})",
                ],
                DeletionKinds.Experiment =>
                [
                    $"UPDATE oml_experiment SET deleted_at = NULL WHERE id = {ExperimentId} AND deleted_at > 0",
                    $"UPDATE oml_tracked_run SET deleted_at = NULL WHERE experiment = {ExperimentId} AND deleted_at = {Never} - 1",
                ],
                _ => throw NoRows(resource),
            },
            cancellationToken
        );
    }

    public async Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken)
    {
        if (resource.Kind == DeletionKinds.Model && resource.Version() is { } version)
            await PredictionSession.ChangeAllAsync(
                database,
                "delete predictions",
                resource.Whole().Name,
                new(RowKind.Untracked) { Version = version },
                row => row.IsDeleted = true,
                cancellationToken
            );

        await RunAsync(
            resource,
            resource.Kind switch
            {
                DeletionKinds.Model when resource.Version() is not null => PurgeVersion,
                DeletionKinds.Model => DeleteFrom(["oml_registered_model"], "model = @hidden"),
                DeletionKinds.Run => DeleteFrom(
                    ["oml_metric_point", "oml_training_fence"],
                    "run = @name"
                ),
                DeletionKinds.FederatedJob => DeleteFrom(
                    [
                        "oml_federated_round",
                        "oml_federated_update",
                        "oml_federated_leaf",
                        "oml_federated_message",
                    ],
                    "job = @name"
                ),
                // The partitions go first, which waits for an erasure or a migration that is writing the topic's blocks.
                DeletionKinds.Topic =>
                [
                    "DELETE FROM oml_event_partition WHERE topic = @hidden",
                    $"DELETE FROM oml_block WHERE stream = '{EventBlocks.StreamPrefix}' || @name AND {IsTrashedTopic}",
                    .. DeleteFrom(
                        ["oml_event", "oml_event_id"],
                        $"topic = @name AND {IsTrashedTopic}"
                    ),
                    "DELETE FROM oml_topic WHERE topic = @hidden",
                ],
                DeletionKinds.TrackedRun =>
                [
                    $"UPDATE oml_tracked_run SET deleted_at = 0 WHERE deleted_at IS NOT NULL AND seq IN ({RunWithTrials})",
                ],
                DeletionKinds.Experiment =>
                [
                    $"UPDATE oml_experiment SET deleted_at = 0 WHERE id = {ExperimentId} AND deleted_at IS NOT NULL",
                ],
                DeletionKinds.Project => DeleteHistory($"{(int)HistoryScope.Project}"),
                _ => throw NoRows(resource),
            },
            cancellationToken
        );

        if (resource.Kind is DeletionKinds.TrackedRun or DeletionKinds.Experiment)
            await tracking.PurgeAsync(DateTimeOffset.UnixEpoch, cancellationToken);
    }

    public async Task PurgeMonitoringAsync(string model, CancellationToken cancellationToken)
    {
        await PredictionSession.PurgeAsync(database, model, cancellationToken);
        await RunAsync(
            new(DeletionKinds.Model, model),
            [
                .. DeleteFrom(
                    [
                        .. OutcomeTables,
                        Sums,
                        Retraining,
                        "oml_retraining_event",
                        "oml_expired_predictions",
                    ],
                    "model = @name"
                ),
                .. DeleteHistory($"{(int)HistoryScope.Model}, {(int)HistoryScope.Inputs}"),
            ],
            cancellationToken
        );
    }

    public async Task<IReadOnlyList<string>> ListFileOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    )
    {
        var roots = resource.Kind switch
        {
            DeletionKinds.Model => "'model/' || @name",
            DeletionKinds.TrackedRun =>
                $"SELECT 'run/' || id FROM oml_tracked_run WHERE seq IN ({RunWithTrials})",
            DeletionKinds.Experiment =>
                $"SELECT 'run/' || id FROM oml_tracked_run WHERE experiment = {ExperimentId} UNION ALL SELECT 'logged-model/' || id FROM oml_logged_model WHERE experiment_id = {ExperimentId}",
            _ => throw NoRows(resource),
        };
        return await database.QueryAsync(
            "list files",
            $"SELECT owner FROM oml_tracked_file WHERE root IN ({roots})",
            row => row.GetString(0),
            cancellationToken,
            ("name", resource.Name)
        );
    }

    private async Task RequireFreeRegistryNameAsync(
        ResourceRef model,
        CancellationToken cancellationToken
    )
    {
        var taken = await database.ScalarAsync(
            "read the registry",
            "SELECT live.name FROM oml_registered_model live, oml_registered_model trashed WHERE trashed.model = @hidden AND (live.model = @name OR live.name = substr(trashed.name, length(trashed.model) + 2))",
            cancellationToken,
            ParametersOf(model)
        );
        if (taken is not null)
            throw new ConflictException(
                $"The {model} cannot be restored, because a newer registered model has its name, '{taken}'. Rename that model first."
            );
    }

    private Task<int> RunAsync(
        ResourceRef resource,
        string[] statements,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "delete or restore a resource",
            (connection, token) =>
                connection.RunAsync(string.Join("; ", statements), token, ParametersOf(resource)),
            cancellationToken
        );

    private static (string, object?)[] ParametersOf(ResourceRef resource) =>
        [
            ("name", resource.Whole().Name),
            ("hidden", $"~{resource.Whole().Name}"),
            ("version", resource.Version() ?? 0),
        ];

    private static string[] DeleteHistory(string scopes) =>
        DeleteFrom(
            ["oml_history_subjects", "oml_history"],
            $"scope IN ({scopes}) AND name = @name"
        );

    private static string[] DeleteFrom(string[] tables, string condition) =>
        Array.ConvertAll(tables, table => $"DELETE FROM {table} WHERE {condition}");

    private static ArgumentException NoRows(ResourceRef resource) =>
        new($"The {resource} has no such rows.", nameof(resource));
}
