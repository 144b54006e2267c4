using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Security;
using OrleansMl.Grains.Tests.Operations;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Security;

namespace OrleansMl.Grains.Tests.Security;

/// <summary>Two silos that check calls, and what an Orleans client outside them does.</summary>
internal static class GuardedCluster
{
    public static readonly TestSilo[] TwoSilos =
    [
        new("gateway,serve,train", ["cpu:0"]),
        new("gateway,serve,train", ["cpu:0"]),
    ];

    public static async Task<GrainCluster> StartAsync(double rotationDays = 30)
    {
        MemoryClusterKeys? keys = null;
        var cluster = await GrainCluster.StartAsync(
            services =>
            {
                services.AddSingleton<IClusterKeys>(provider =>
                    LazyInitializer.EnsureInitialized(ref keys, () =>
                        new MemoryClusterKeys(provider.GetRequiredService<TimeProvider>())
                    )
                );
                services.AddSingleton<IArtifactStore, FolderArtifacts>();
                services.AddSingleton<IIncomingGrainCallFilter, TestHooksPass>();
                services.AddGrainCallGuard(GrainCallCheck.Check);
                services.Configure<ClusterTokenOptions>(options =>
                    options.RotationDays = rotationDays
                );
            },
            TwoSilos
        );

        // These silos have no gateway, which would load the keys and projects.
        for (var silo = 0; silo < TwoSilos.Length; silo++)
            Of<KeyRing>(cluster, silo)
                .Apply(
                    new ApiKeyRing { Revision = 0, Keys = [] },
                    Of<TimeProvider>(cluster, silo).GetTimestamp()
                );
        return cluster;
    }

    public static T Of<T>(GrainCluster cluster, int silo = 0)
        where T : notnull => cluster.Inner.Silos[silo].ServiceProvider.GetRequiredService<T>();

    /// <summary>Grains as the silo's own gateway calls them.</summary>
    public static IGrainFactory Hosted(GrainCluster cluster) => Of<IGrainFactory>(cluster);

    public static string Issue(
        GrainCluster cluster,
        AccessRole role,
        string models = "*",
        string? apiKey = null,
        string? clusterId = null,
        double seconds = 600
    ) =>
        Of<ClusterTokens>(cluster)
            .Issue(
                new ClusterTokenClaims
                {
                    Cluster = clusterId ?? Of<IOptions<ClusterOptions>>(cluster).Value.ClusterId,
                    Key = "",
                    Subject = "shop",
                    ApiKey = apiKey,
                    Permissions = RolePermissions.Of(role),
                    Models = [models],
                    IssuedMs = 0,
                    ExpiresMs = 0,
                },
                TimeSpan.FromSeconds(seconds)
            )
            .Token;

    /// <summary>Attaches a token like a client's outgoing filter.</summary>
    public static async Task<T> WithAsync<T>(string token, Func<Task<T>> call)
    {
        RequestContext.Set(GrainCallHeaders.Token, token);
        try
        {
            return await call();
        }
        finally
        {
            RequestContext.Clear();
        }
    }

    public static async Task<string> RejectedAsync(string? token, Func<Task> call)
    {
        if (token is not null)
            RequestContext.Set(GrainCallHeaders.Token, token);
        try
        {
            return (await Assert.ThrowsAsync<AccessRefusedException>(call)).Message;
        }
        finally
        {
            RequestContext.Clear();
        }
    }
}
