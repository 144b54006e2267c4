using Aspire.Hosting.ApplicationModel;
using OrleansMl.Aspire.Hosting;

namespace Aspire.Hosting;

/// <summary>Adds an OrleansMl cluster to an Aspire app host, for development and tests.</summary>
public static class OrleansMlBuilderExtensions
{
    private const int MaxReplicas = 16;

    /// <summary>Adds a cluster of standalone silos. By default, it has one silo with an embedded database.</summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name, which is also the connection name for clients.</param>
    /// <param name="command">The installed <c>oml</c> program, as a path or as a name on the <c>PATH</c>.</param>
    /// <exception cref="DistributedApplicationException">The app host is publishing a deployment.</exception>
    public static IResourceBuilder<OrleansMlResource> AddOrleansMl(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        string command = "oml"
    ) => AddCluster(builder, name, new StandaloneSiloFactory(command));

    /// <summary>Adds a cluster of your own silos.</summary>
    /// <typeparam name="TProject">A project that calls <c>AddOrleansMl</c> and <c>MapOrleansMl</c>.</typeparam>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The resource's name, which is also the connection name for clients.</param>
    /// <param name="prefix">The prefix that the project passes to <c>MapOrleansMl</c>.</param>
    /// <exception cref="DistributedApplicationException">The app host is publishing a deployment.</exception>
    public static IResourceBuilder<OrleansMlResource> AddOrleansMl<TProject>(
        this IDistributedApplicationBuilder builder,
        [ResourceName] string name,
        string prefix = "/ml"
    )
        where TProject : IProjectMetadata, new()
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return AddCluster(
            builder,
            name,
            new ProjectSiloFactory<TProject>($"/{prefix.TrimStart('/')}".TrimEnd('/'))
        );
    }

    /// <summary>Stores the cluster's state and artifacts in PostgreSQL. The silos wait until the database is healthy.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="database">The result of <c>AddPostgres(…).AddDatabase(…)</c> or of <c>AddConnectionString</c>.</param>
    public static IResourceBuilder<OrleansMlResource> WithPostgres(
        this IResourceBuilder<OrleansMlResource> cluster,
        IResourceBuilder<IResourceWithConnectionString> database
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(database);

        cluster.Resource.Database = database.Resource;
        return cluster.WaitFor(database);
    }

    /// <summary>Raises the number of silos, up to 16. More than one silo requires <see cref="WithPostgres"/>.</summary>
    public static IResourceBuilder<OrleansMlResource> WithReplicas(
        this IResourceBuilder<OrleansMlResource> cluster,
        int replicas
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var resource = cluster.Resource;
        ArgumentOutOfRangeException.ThrowIfLessThan(replicas, resource.Silos.Count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(replicas, MaxReplicas);

        while (resource.Silos.Count < replicas)
            resource.Factory.AddSilo(cluster, $"{resource.Name}-{resource.Silos.Count + 1}");
        return cluster;
    }

    /// <summary>Requires authentication, with this secret as an administrator's key. Clients get the key, and silos only its digest.</summary>
    public static IResourceBuilder<OrleansMlResource> WithApiKey(
        this IResourceBuilder<OrleansMlResource> cluster,
        IResourceBuilder<ParameterResource> key
    )
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(key);

        cluster.Resource.ApiKey = key.Resource;
        return cluster;
    }

    private static IResourceBuilder<OrleansMlResource> AddCluster(
        IDistributedApplicationBuilder builder,
        string name,
        SiloFactory factory
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.ExecutionContext.IsPublishMode)
            throw new DistributedApplicationException(
                $"'{name}' cannot be published, because AddOrleansMl runs its silos on this machine's loopback address. Deploy the cluster separately, and call AddConnectionString(\"{name}\") in publish mode."
            );

        var cluster = new OrleansMlResource(name, factory);
        builder.Eventing.Subscribe<BeforeStartEvent>(
            (_, _) => ClusterLifecycle.PrepareAsync(cluster)
        );
        return builder
            .AddResource(cluster)
            .WithInitialState(
                new()
                {
                    ResourceType = "OrleansMl",
                    State = KnownResourceStates.Starting,
                    Properties = [],
                }
            )
            .OnInitializeResource(ClusterLifecycle.FollowSilosAsync)
            .WithReplicas(1);
    }
}
