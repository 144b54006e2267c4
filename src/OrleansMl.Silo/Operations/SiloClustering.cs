using System.Net;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Dashboard;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Storage;
using OrleansMl.Core.Operations;
using OrleansMl.Hosting.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Silo.Operations;

/// <summary>Sets Orleans up: who this silo is, where membership, state and reminders are, and how soon a dead silo is noticed.</summary>
internal static class SiloClustering
{
    private const string AdoNetStorage = "ado-net";

    // Orleans allocates this cache at startup, and scans it whenever a silo joins or leaves. Its default of a million entries takes
    // 19 MB. A grain that is not in the cache costs one directory lookup.
    private const int CachedGrainLocations = 100_000;

    private static readonly TimeSpan OpenConnectionTimeout = TimeSpan.FromSeconds(2);

    // Each silo tells each other one; what it says only chooses between silos for new grains.
    private static readonly TimeSpan LoadPeriod = TimeSpan.FromSeconds(5);

    /// <summary>Makes the host a silo of the configured cluster.</summary>
    public static void UseCluster(
        this ISiloBuilder silo,
        SiloConfiguration configuration,
        SiloEndpoints endpoints
    )
    {
        var options = configuration.Silo;
        silo.Configure<ClusterOptions>(cluster =>
            (cluster.ClusterId, cluster.ServiceId) = (options.ClusterId, options.ServiceId)
        );
        silo.Configure<Orleans.Configuration.SiloOptions>(named => named.SiloName = options.Name);
        silo.Configure<DeploymentLoadPublisherOptions>(load =>
            load.DeploymentLoadPublisherRefreshTime = LoadPeriod
        );
        silo.Configure<GrainDirectoryOptions>(directory =>
            directory.CacheSize = CachedGrainLocations
        );
        if (options.Kubernetes)
        {
            // Sets name and address from the pod, and listens on every address of it.
            silo.Configure<EndpointOptions>(ports =>
                (ports.SiloPort, ports.GatewayPort) = (endpoints.SiloPort, endpoints.GatewayPort)
            );
            silo.UseKubernetesHosting();
        }
        else
        {
            silo.Configure<EndpointOptions>(ports =>
            {
                ports.AdvertisedIPAddress = endpoints.Address;
                ports.SiloPort = endpoints.SiloPort;
                ports.GatewayPort = endpoints.GatewayPort;
                ports.SiloListeningEndpoint = new IPEndPoint(endpoints.Address, endpoints.SiloPort);
                if (endpoints.GatewayPort != 0)
                    ports.GatewayListeningEndpoint = new IPEndPoint(
                        endpoints.Address,
                        endpoints.GatewayPort
                    );
            });
        }
        var metadata = PublishedMetadata.Create(
            options,
            endpoints.PublicUrl,
            endpoints.PublicGrpcUrl
        );
        if (configuration.RunsCode)
            metadata[SiloMetadataKeys.RunsCode] = "true";
        silo.UseSiloMetadata(metadata);
        silo.UseDatabase();
        silo.Services.GroupWrites(options.ServiceId);
        silo.UseFailureDetection(configuration.Membership);
        silo.AddActivityPropagation();
        if (options.Dashboard)
            silo.AddDashboard();
    }

    private static void UseDatabase(this ISiloBuilder silo)
    {
        silo.UseAdoNetClustering(builder =>
            builder.Configure<IOrleansDatabase>(
                (options, database) =>
                    (options.Invariant, options.DataSource) = (
                        database.Invariant,
                        database.DataSource
                    )
            )
        );
        silo.AddAdoNetGrainStorage(
            AdoNetStorage,
            builder =>
                builder.Configure<IOrleansDatabase, ContractsGrainStorageSerializer>(
                    (options, database, serializer) =>
                    {
                        (options.Invariant, options.DataSource, options.GrainStorageSerializer) = (
                            database.Invariant,
                            database.DataSource,
                            serializer
                        );
                        // Sequences and jobs come and go: an empty row for each that ever was would fill the table.
                        options.DeleteStateOnClear = true;
                    }
                )
        );
        silo.UseAdoNetReminderService(builder =>
            builder.Configure<IOrleansDatabase>(
                (options, database) =>
                    (options.Invariant, options.DataSource) = (
                        database.Invariant,
                        database.DataSource
                    )
            )
        );
    }

    /// <summary>Routes the writes of grain state and new reminders through the database's group commit.</summary>
    private static void GroupWrites(this IServiceCollection services, string serviceId)
    {
        services.AddKeyedSingleton(
            GrainStorageNames.Default,
            (provider, _) =>
                provider
                    .GetRequiredService<IOrleansDatabase>()
                    .GroupWrites(
                        provider.GetRequiredKeyedService<IGrainStorage>(AdoNetStorage),
                        provider.GetRequiredService<ContractsGrainStorageSerializer>(),
                        serviceId
                    )
        );

        // Orleans' table is an internal class, so only its registration names it.
        var table = services.Last(service => service.ServiceType == typeof(IReminderTable));
        services.Remove(table);
        services.AddSingleton<IReminderTable>(provider => new GroupedReminderTable(
            (IReminderTable)ActivatorUtilities.CreateInstance(provider, table.ImplementationType!),
            provider.GetRequiredService<IOrleansDatabase>(),
            serviceId
        ));
    }

    private static void UseFailureDetection(this ISiloBuilder silo, MembershipOptions membership)
    {
        var probe = TimeSpan.FromSeconds(membership.ProbeTimeoutSeconds);
        silo.Configure<ClusterMembershipOptions>(options =>
        {
            options.ProbeTimeout = probe;
            // Not below the configured time: Orleans would shorten it to the fastest answers, which a busy trainer misses.
            options.MinProbeTimeout = probe;
            // Its product with the missed probes is how long a stopped process's open connection still counts as life.
            options.MaxProbeTimeout = probe * 2;
            options.NumMissedProbesLimit = membership.MissedProbes;
            options.NumVotesForDeathDeclaration = membership.VotesForDeath;
            options.NumProbedSilos = membership.ProbedSilos;
            options.TableRefreshTimeout = TimeSpan.FromSeconds(membership.TableRefreshSeconds);
            options.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(membership.AliveMarkSeconds);
            options.NumMissedTableIAmAliveLimit = 3;
        });
        silo.Configure<SiloMessagingOptions>(options =>
            options.ResponseTimeout = TimeSpan.FromSeconds(membership.ResponseTimeoutSeconds)
        );
        silo.Configure<ConnectionOptions>(options =>
            options.OpenConnectionTimeout = OpenConnectionTimeout
        );
    }
}
