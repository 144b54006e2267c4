using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <summary>Purges on every silo. Rows are marked first, so nothing half removed can be restored, and any silo finishes an interrupted purge.</summary>
internal sealed partial class TrackingRetention(
    Database database,
    ITrackingStore store,
    IServiceProvider services,
    TrackingStorageOptions options,
    TimeProvider time,
    ILogger<TrackingRetention> logger
) : BackgroundService, ITrackingRetention
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);
    private static readonly string[] RunTables =
    [
        "oml_run_point",
        "oml_run_metric",
        "oml_run_value",
        "oml_run_dataset",
        "oml_run_model",
    ];

    // Resolved late, since listeners use the stores themselves.
    private IEnumerable<ITrackingPurgeListener> Listeners =>
        services.GetServices<ITrackingPurgeListener>();

    public Task PurgeAsync(DateTimeOffset deletedBy, CancellationToken cancellationToken) =>
        MarkAndPurgeAsync(
            "deleted_at <= @value",
            "deleted_at <= @value",
            deletedBy.ToUnixTimeMilliseconds(),
            cancellationToken
        );

    public Task PurgeProjectAsync(string project, CancellationToken cancellationToken) =>
        MarkAndPurgeAsync(
            "project = @value",
            "experiment IN (SELECT id FROM oml_experiment WHERE project = @value)",
            project,
            cancellationToken
        );

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await PurgeAsync(
                    options.KeepDeletedDays == 0
                        ? DateTimeOffset.UnixEpoch
                        : time.GetUtcNow().AddDays(-options.KeepDeletedDays),
                    stoppingToken
                );
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                LogFailed(e);
            }
        }
    }

    private async Task MarkAndPurgeAsync(
        string experiments,
        string runs,
        object value,
        CancellationToken token
    )
    {
        await database.RunAsync(
            "mark experiments for purging",
            $"UPDATE oml_experiment SET deleted_at = 0 WHERE {experiments}",
            token,
            ("value", value)
        );
        await database.RunAsync(
            "mark runs for purging",
            $"UPDATE oml_tracked_run SET deleted_at = 0 WHERE {runs}",
            token,
            ("value", value)
        );
        await PurgeMarkedRunsAsync(token);

        foreach (
            var id in await database.QueryAsync(
                "list experiments to purge",
                "SELECT id FROM oml_experiment WHERE deleted_at = 0",
                row => row.GetInt64(0),
                token
            )
        )
        {
            await database.RunAsync(
                "mark runs for purging",
                "UPDATE oml_tracked_run SET deleted_at = 0 WHERE experiment = @id",
                token,
                ("id", id)
            );
            await PurgeMarkedRunsAsync(token);
            if (await store.FindExperimentAsync(id, token) is not { } experiment)
                continue;

            foreach (var listener in Listeners)
                await listener.PurgeExperimentAsync(experiment, token);
            await DeleteAsync(
                ["oml_model_point WHERE experiment", "oml_experiment WHERE id"],
                id,
                token
            );
        }
    }

    private async Task PurgeMarkedRunsAsync(CancellationToken token)
    {
        const string Sql = $"{RunReader.SelectInfo} WHERE r.deleted_at = 0 LIMIT 100";
        while (
            await database.QueryAsync(
                "list runs to purge",
                Sql,
                row => (RunReader.ReadInfo(row), row.GetInt64(row.FieldCount - 1)),
                token
            )
                is { Count: > 0 } marked
        )
        {
            foreach (var (run, seq) in marked)
            {
                foreach (var listener in Listeners)
                    await listener.PurgeRunAsync(run, token);
                await DeleteAsync(
                    [
                        .. RunTables.Select(table => $"{table} WHERE run"),
                        "oml_tracked_run WHERE seq",
                    ],
                    seq,
                    token
                );
            }
        }
    }

    private Task<int> DeleteAsync(string[] targets, long id, CancellationToken cancellationToken) =>
        database.TransactAsync(
            "purge tracked data",
            (connection, token) =>
                connection.RunAsync(
                    string.Join("; ", targets.Select(target => $"DELETE FROM {target} = @id")),
                    token,
                    ("id", id)
                ),
            cancellationToken
        );

    [LoggerMessage(
        EventId = 4501,
        Level = LogLevel.Warning,
        Message = "Purging deleted runs and experiments failed and will be retried"
    )]
    private partial void LogFailed(Exception exception);
}
