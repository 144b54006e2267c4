using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Applications;

/// <summary>Stops a silo from joining if it would corrupt the cluster, and warns about Orleans settings that weaken OrleansMl.</summary>
internal sealed partial class AppClusterCheck(
    SiloConfiguration configuration,
    AppSettings settings,
    ISiloStatusOracle silos,
    ISiloMetadataCache metadata,
    IReminderTable reminders,
    IOptions<SiloMessagingOptions> messaging,
    ILogger<AppClusterCheck> logger
) : ILifecycleParticipant<ISiloLifecycle>
{
    // Crashed silos stay in the membership table for a while and never send their metadata.
    private const int MaxPolls = 60;

    // With SQLite, no other silo is expected, and overlooking one would split the data.
    private const int MaxSqlitePolls = 600;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private bool UsesSqlite => configuration.Storage.Database.Provider == DatabaseProvider.Sqlite;

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(
            nameof(AppClusterCheck),
            ServiceLifecycleStage.BecomeActive - 1,
            CheckAsync
        );

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (reminders.GetType().Name == "InMemoryReminderTable")
            LogVolatileReminders();
        if (messaging.Value.ResponseTimeout <= LongPoll.Longest)
            LogShortTimeout(messaging.Value.ResponseTimeout, LongPoll.Longest);

        if (settings.SharesProcess)
            return;

        var others = silos
            .GetApproximateSiloStatuses(onlyActive: true)
            .Keys.Where(silo => !silo.Endpoint.Equals(silos.SiloAddress.Endpoint))
            .ToList();

        // An application's tests may register a clock that stands still.
        for (
            var poll = 0;
            poll < (UsesSqlite ? MaxSqlitePolls : MaxPolls)
                && others.Exists(silo => metadata.GetSiloMetadata(silo).Metadata.IsEmpty);
            poll++
        )
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);

        others.ForEach(RequireCompatible);
    }

    private void RequireCompatible(SiloAddress other)
    {
        if (
            !metadata
                .GetSiloMetadata(other)
                .Metadata.TryGetValue(AppMetadata.DatabaseKey, out var database)
        )
            return;

        if (database == nameof(DatabaseProvider.Sqlite) || UsesSqlite)
            throw new InvalidOperationException(
                $"OrleansMl's SQLite database supports only one silo, but {other.Endpoint} is already in the cluster. Set OrleansMl:ConnectionString to the same PostgreSQL database on every silo."
            );
        if (metadata.NameOf(other) == configuration.Silo.Name)
            throw new InvalidOperationException(
                $"OrleansMl:Silo:Name: expected a unique name, got '{configuration.Silo.Name}', which the silo at {other.Endpoint} also uses."
            );
    }

    [LoggerMessage(
        LogLevel.Warning,
        "This silo keeps reminders in memory, so OrleansMl's schedules and unfinished tasks may not resume after a restart. Remove UseInMemoryReminderService() to keep reminders in OrleansMl's database"
    )]
    private partial void LogVolatileReminders();

    [LoggerMessage(
        LogLevel.Warning,
        "The silo's response timeout is {Timeout}, but OrleansMl's calls wait up to {Wait} for a task, so they will time out. Increase SiloMessagingOptions.ResponseTimeout"
    )]
    private partial void LogShortTimeout(TimeSpan timeout, TimeSpan wait);
}
