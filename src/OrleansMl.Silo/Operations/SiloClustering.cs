using System.Net;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Dashboard;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Operations;

/// <summary>Configures Orleans: silo identity, storage for membership, state and reminders, and failure detection.</summary>
internal static class SiloClustering
{
    // Orleans allocates this cache at startup, and scans it whenever a silo joins or leaves. Its default of a million entries takes
    // 19 MB. A grain that is not in the cache costs one directory lookup.
    private const int CachedGrainLocations = 100_000;

    // Load statistics are sent all-to-all and only affect the placement of new grains.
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
        {
            cluster.ClusterId = options.ClusterId;
            cluster.ServiceId = options.ServiceId;
        });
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
            {
                ports.SiloPort = endpoints.SiloPort;
                ports.GatewayPort = endpoints.GatewayPort;
            });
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
        silo.UseSiloMetadata(
            PublishedMetadata.Create(configuration, endpoints.PublicUrl, endpoints.PublicGrpcUrl)
        );
        silo.UseDatabaseMembership();
        silo.AddDatabaseState(configuration);
        silo.Configure<SiloMessagingOptions>(messaging =>
            messaging.ResponseTimeout = TimeSpan.FromSeconds(
                configuration.Membership.ResponseTimeoutSeconds
            )
        );
        silo.AddActivityPropagation();
        silo.Services.AddSingleton<IFatalErrorHandler, FatalExit>();
        if (options.Dashboard)
            silo.AddDashboard();
    }
}
