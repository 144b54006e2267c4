using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.TestingHost;
using OrleansMl.Client.Typed;
using OrleansMl.Hosting;

namespace OrleansMl.Testing;

/// <summary>Adds OrleansMl to Orleans' test clusters. Their silos share a temporary folder, which is deleted when the cluster is disposed.</summary>
public static class TestClusterExtensions
{
    private const string ClusterKey = "OrleansMlTestCluster";

    /// <summary>Adds OrleansMl to every silo, and an <see cref="OrleansMlContext"/> to the client. Do not also call the silo's <c>AddOrleansMl</c>.</summary>
    /// <param name="builder">The cluster's builder.</param>
    /// <param name="configure">Further options of each silo.</param>
    public static InProcessTestClusterBuilder AddOrleansMl(
        this InProcessTestClusterBuilder builder,
        Action<OrleansMlOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        var cluster = $"{Guid.NewGuid():N}";
        builder.ConfigureSilo((_, silo) => Add(silo, cluster, configure));
        builder.ConfigureClient(client => AddContext(client.Services));
        return builder;
    }

    /// <summary>Adds OrleansMl to every silo, and an <see cref="OrleansMlContext"/> to the client. Do not also call the silo's <c>AddOrleansMl</c>.</summary>
    public static TestClusterBuilder AddOrleansMl(this TestClusterBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Properties[ClusterKey] = $"{Guid.NewGuid():N}";
        return builder
            .AddSiloBuilderConfigurator<Configurator>()
            .AddClientBuilderConfigurator<Configurator>();
    }

    private static void AddContext(IServiceCollection services) =>
        services.AddSingleton(provider =>
            OrleansMlContext.OverGrains(provider.GetRequiredService<IGrainFactory>())
        );

    private static void Add(ISiloBuilder silo, string cluster, Action<OrleansMlOptions>? configure)
    {
        // The container disposes its services in reverse, so the one that it creates first outlives all users of the folder.
        var folder = new TestFolder(cluster);
        silo.Services.AddSingleton(_ => folder);
        silo.Services.Insert(
            0,
            ServiceDescriptor.Singleton<IHostedService>(provider => new Owner(
                provider.GetRequiredService<TestFolder>()
            ))
        );

        silo.AddOrleansMl(options =>
        {
            configure?.Invoke(options);
            options.SharesProcess = true;
            options.DataDirectory = Path.Combine(folder.Root, $"{Guid.NewGuid():N}"[..8]);
            options.Configuration = new ConfigurationBuilder()
                .AddInMemoryCollection(
                    new Dictionary<string, string?>
                    {
                        ["Storage:Database:ConnectionString"] =
                            $"Data Source={Path.Combine(folder.Root, "oml.db")}",
                        ["Storage:Artifacts:Path"] = Path.Combine(folder.Root, "artifacts"),
                        ["Reports:Automatic"] = "false",
                    }
                )
                .AddConfiguration(
                    options.Configuration ?? silo.Configuration.GetSection(nameof(OrleansMl))
                )
                .Build();
        });
    }

    private sealed class Owner(TestFolder folder) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.FromResult(folder);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Configurator : ISiloConfigurator, IClientBuilderConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder) =>
            Add(siloBuilder, siloBuilder.Configuration[ClusterKey]!, configure: null);

        public void Configure(IConfiguration configuration, IClientBuilder clientBuilder) =>
            AddContext(clientBuilder.Services);
    }
}
