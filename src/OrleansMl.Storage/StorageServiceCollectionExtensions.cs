using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Npgsql;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Connections.Buckets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Events;
using OrleansMl.Core.History;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.History;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Evaluation;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Core.Training;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Artifacts.Blobs;
using OrleansMl.Storage.Artifacts.Splitting;
using OrleansMl.Storage.Buckets;
using OrleansMl.Storage.Deletion;
using OrleansMl.Storage.Entra;
using OrleansMl.Storage.Erasure;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Features;
using OrleansMl.Storage.History;
using OrleansMl.Storage.Maintenance;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Operations.Failovers;
using OrleansMl.Storage.Security;
using OrleansMl.Storage.Serving;
using OrleansMl.Storage.Tracking;
using OrleansMl.Storage.Training;

namespace OrleansMl.Storage;

public static class StorageServiceCollectionExtensions
{
    /// <summary>
    /// Adds the database (<see cref="IDatabaseMigrator"/>, <see cref="IDatabaseHealth"/>, <see cref="IOrleansDatabase"/>),
    /// the stores of Core's ports on it, topics with their upkeep, the artifact store and grain state as JSON. Call
    /// <see cref="IDatabaseMigrator.MigrateAsync(CancellationToken)"/> before the silo starts. A <see cref="TimeProvider"/> may be registered
    /// before; the system's clock is the default.
    /// </summary>
    /// <exception cref="InvalidInputException">An option is invalid. The message names each invalid key.</exception>
    public static IServiceCollection AddOrleansMlStorage(
        this IServiceCollection services,
        StorageOptions options
    )
    {
        var errors = options.Validate();
        if (errors.Count > 0)
            throw new InvalidInputException(string.Join(Environment.NewLine, errors));

        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton(Options.Create(options.Database));
        services.AddSingleton(Options.Create(options.Artifacts));
        services.AddSingleton(provider => CreateDatabase(provider, options));
        services.AddSingleton<IOrleansDatabase>(provider => new OrleansDatabase(
            provider.GetRequiredService<Database>(),
            CreateRetry(provider, options.Database.OrleansRetrySeconds),
            // A suspended silo remains a member.
            CreateRetry(provider, options.Database.OrleansRetrySeconds, isSuspendable: false)
        ));
        services.AddSingleton<DatabaseMigrator>();
        services.AddAlias<IDatabaseMigrator, DatabaseMigrator>();
        services.AddAlias<IClusterUpgrade, DatabaseMigrator>();
        services.AddSingleton<IFormerMembers, FormerMembers>();
        services.AddSingleton<IDatabaseHealth, DatabaseHealth>();
        if (options.Database.Provider == DatabaseProvider.PostgreSql)
            services
                .AddHostedService<OutageThreads>()
                .AddSingleton(provider => new RollbackDetector(
                    (PostgreSqlDatabase)provider.GetRequiredService<Database>(),
                    TimeProvider.System
                ))
                .AddSingleton<IRollbackDetector>(provider =>
                    provider.GetRequiredService<RollbackDetector>()
                )
                .AddSingleton<ISiloFence>(provider => new SqlSiloFence(
                    (PostgreSqlDatabase)provider.GetRequiredService<Database>(),
                    provider.GetRequiredService<RollbackDetector>(),
                    TimeSpan.FromSeconds(options.Database.HealthTimeoutSeconds)
                ));
        services.AddConnections(options);
        services.AddSingleton<ICatalog, SqlCatalog>();
        services.AddSingleton<IMirrorQueue, SqlMirrorQueue>();
        services.AddSingleton<IResourceRows, SqlResourceRows>();
        services.AddSingleton<IDiskReserve, DiskReserve>();
        services.AddSingleton<IArtifactReferences, SqlArtifactReferences>();
        services.AddSingleton<ITrackedFiles, SqlTrackedFiles>();
        services.AddSingleton<IEvaluationDatasetStore, SqlEvaluationDatasetStore>();
        services.AddSingleton<Core.Tracking.ITrackingPurgeListener, SqlEvaluationDatasetStore>();
        services.AddSingleton<IScorerStore, SqlScorerStore>();
        services.AddSingleton<Core.Tracking.ITrackingPurgeListener, SqlScorerStore>();
        services.AddSingleton<ITrainingMetricsStore, SqlTrainingMetricsStore>();
        services.AddSingleton<IFeedbackStore, SqlFeedbackStore>();
        services.AddSingleton<IQualityStore, SqlQualityStore>();
        services.AddSingleton<IOutcomeRowStore, SqlOutcomeRowStore>();
        services.AddSingleton<ILoopHistory, SqlLoopHistory>();
        services.AddSingleton<IPredictionSamples, SqlPredictionSamples>();
        services.AddSingleton<Blocks.IRowMigration, Serving.Predictions.PredictionMigration>();
        services.AddSingleton<IHistoryStore, SqlHistoryStore>();
        services.AddSingleton<IAuditLog, SqlAuditLog>();
        services.AddSingleton<IAuthenticationRecord, SqlAuthenticationRecord>();
        services.AddSingleton<IClusterKeys, SqlClusterKeys>();
        services.AddSingleton<IRowExpressions, SqliteRowExpressions>();
        services.AddSingleton<ContractsGrainStorageSerializer>();
        services.AddSingleton<Core.Bundles.IBundleUpgrade, Upgrades.BundleUpgrade>();
        services.AddHostedService<Blocks.RowMigrations>();
        services.AddEvents();
        services.AddMaintenance(options.Database.Provider);
        services.AddTracking(options.Tracking);
        services.AddSingleton(options.Federated);
        return services.AddArtifacts(options);
    }

    private static void AddConnections(this IServiceCollection services, StorageOptions options)
    {
        services.AddSingleton(provider => new EntraIdentities(
            options.Entra,
            options.Clients.Credential is { } credential ? () => credential(provider) : null,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<EntraIdentities>>()
        ));
        services.AddAlias<IDatabaseTokens, EntraIdentities>();
        services.AddSingleton<IBuckets, ConnectionBuckets>();
    }

    private static void AddMaintenance(this IServiceCollection services, DatabaseProvider database)
    {
        services.AddSingleton<PendingArtifacts>();
        services.AddSingleton<IImmediateCollector>(CreateCollector<ImmediateCollector>);
        services.AddSingleton<IArtifactCopies>(CreateCollector<ArtifactCopies>);
        if (database == DatabaseProvider.Sqlite)
        {
            services.AddSingleton<IDatabaseMaintenance, SqliteMaintenance>();
            return;
        }

        services.AddSingleton<IDatabaseMaintenance, PostgreSqlMaintenance>();
        services.AddSingleton<ISharedAdmissions, PostgreSqlAdmissions>();
    }

    private static void AddEvents(this IServiceCollection services)
    {
        services.AddSingleton<EventSignals>();
        services.AddSingleton<EventRows>();
        services.AddSingleton<EventAppender>();
        services.AddSingleton<EventNotifier>();
        services.AddSingleton<EventWriter>();
        services.AddSingleton<EventIdTrimming>();
        services.AddSingleton<EventTrimming>();
        services.AddSingleton<Blocks.IRowMigration, EventMigration>();
        services.AddSingleton<IErasureStore, SqlErasureStore>();
        services.AddSingleton<IDatabaseSearch, SqlDatabaseSearch>();
        services.AddSingleton<IStoredStates, SqlDatabaseSearch>();
        services.AddSingleton<IEventLog, SqlEventLog>();
        services.AddAlias<IEventPublisher, IEventLog>();
        services.AddSingleton<IConsumerGroups, SqlConsumerGroups>();
        services.AddHostedService<EventListener>();
        services.AddHostedService<EventUpkeep>();
    }

    private static void AddTracking(
        this IServiceCollection services,
        TrackingStorageOptions options
    )
    {
        services.AddSingleton(options);
        services.AddSingleton(provider =>
            TrackingDialect.Of(provider.GetRequiredService<Database>())
        );
        services.AddSingleton<ITrackingStore, SqlTrackingStore>();
        services.AddSingleton<TrackingRetention>();
        services.AddAlias<ITrackingRetention, TrackingRetention>();
        services.AddHostedService(provider => provider.GetRequiredService<TrackingRetention>());
    }

    private static IServiceCollection AddArtifacts(
        this IServiceCollection services,
        StorageOptions storage
    )
    {
        var options = storage.Artifacts;
        // A silo on SQLite is always alone, so it needs no access to other silos' files.
        var isIsolated =
            options.Kind == ArtifactKind.Local
            && options.Peers.Secret.Length == 0
            && storage.Database.Provider == DatabaseProvider.PostgreSql;
        if (isIsolated)
            services.AddHostedService<IsolatedStoreWarning>();
        services.AddSingleton(options.Peers);
        services.AddSingleton(options.Collector);
        // This process's only artifact directory: the local store, or the cache of a remote one.
        services.AddSingleton(provider => new LocalArtifactStore(
            options.Kind == ArtifactKind.Local ? options.Path : options.CachePath,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<LocalArtifactStore>>()
        )
        {
            IsIsolated = isIsolated,
            Pending = provider.GetRequiredService<PendingArtifacts>(),
        });
        services.AddSingleton<SqlArtifactLayouts>();
        services.AddSingleton(provider =>
            ActivatorUtilities.CreateInstance<SplitArtifactStore>(
                provider,
                CreateStore(provider, storage)
            )
        );
        services.AddAlias<IArtifactStore, SplitArtifactStore>();
        services.AddAlias<IArtifactStoreHealth, SplitArtifactStore>();
        services.AddSingleton(provider =>
            (ILocalArtifacts)provider.GetRequiredService<IArtifactStore>()
        );
        services.AddSingleton<IArtifactPeerResponder, ArtifactPeerResponder>();
        services.AddSingleton(CreateCollector<ArtifactCollector>);
        services.AddHostedService(provider => provider.GetRequiredService<ArtifactCollector>());
        return services;
    }

    private static T CreateCollector<T>(IServiceProvider provider) =>
        ActivatorUtilities.CreateInstance<T>(
            provider,
            provider.GetRequiredService<SplitArtifactStore>().Inner
        );

    private static IArtifactStore CreateStore(IServiceProvider provider, StorageOptions storage)
    {
        var options = storage.Artifacts;
        var local = provider.GetRequiredService<LocalArtifactStore>();
        var time = provider.GetRequiredService<TimeProvider>();
        return options.Kind switch
        {
            ArtifactKind.PostgreSql => Cached(
                new PostgreSqlArtifactStore(provider.GetRequiredService<Database>(), time)
            ),
            ArtifactKind.S3 => Cached(
                Integration.Aws.Use<IArtifactStore>(() =>
                    new S3ArtifactStore(
                        S3Clients.Create(options.S3, null, time),
                        options.S3,
                        local,
                        provider.GetRequiredService<ILogger<S3ArtifactStore>>()
                    )
                )
            ),
            ArtifactKind.AzureBlob => Cached(
                Integration.Azure.Use<IArtifactStore>(() =>
                    BlobArtifactStore.Open(
                        options.AzureBlob,
                        storage.Clients.BlobService?.Invoke(provider),
                        provider.GetRequiredService<EntraIdentities>(),
                        local
                    )
                )
            ),
            _ when options.Peers.Secret.Length > 0
                    && provider.GetService<IArtifactPeers>() is { } peers => new PeerArtifactStore(
                local,
                peers,
                // The store applies its own response and idle timeouts. A large artifact may exceed any fixed limit.
                new HttpClient { Timeout = Timeout.InfiniteTimeSpan },
                options.Peers,
                time,
                provider.GetRequiredService<ILogger<PeerArtifactStore>>()
            ),
            _ => local,
        };

        CachedArtifactStore Cached(IArtifactStore remote) =>
            new(
                remote,
                local,
                options.CacheBytes,
                provider.GetRequiredService<ILogger<CachedArtifactStore>>()
            );
    }

    private static Database CreateDatabase(IServiceProvider provider, StorageOptions storage)
    {
        var options = storage.Database;
        var retry = CreateRetry(provider, options.RetrySeconds);
        return options.Provider == DatabaseProvider.Sqlite
            ? new SqliteDatabase(options.ConnectionString, retry)
            : new PostgreSqlDatabase(
                CreateLogin(provider, storage),
                TimeSpan.FromSeconds(options.IdleTransactionSeconds),
                retry,
                options.Schema,
                provider.GetService<ILocalSiloDetails>()?.SiloAddress.ToParsableString()
            );
    }

    private static PostgreSqlLogin CreateLogin(IServiceProvider provider, StorageOptions storage) =>
        storage.Clients.DataSource is { } source
            ? PostgreSqlLogin.Like((NpgsqlDataSource)source(provider))
            : PostgreSqlLogin.From(
                storage.Database,
                provider.GetRequiredService<EntraIdentities>().GetClusterTokenAsync
            );

    private static DatabaseRetry CreateRetry(
        IServiceProvider provider,
        int seconds,
        bool isSuspendable = true
    ) =>
        new(
            TimeSpan.FromSeconds(seconds),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<DatabaseRetry>>()
        )
        {
            Links = isSuspendable ? provider.GetService<ClusterLinks>() : null,
        };
}
