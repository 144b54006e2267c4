using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.TestingHost;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Tests.Security;
using OrleansMl.Gateway.Tests.Work;
using OrleansMl.Mlflow;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Validation;
using OrleansMl.Services.Work;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;
using OrleansMl.TestSupport.Operations;

[assembly: AssemblyFixture(typeof(OrleansMl.Gateway.Tests.Operations.GatewayCluster))]

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>One silo for all tests, with fake grains backed by the shared world.</summary>
public sealed class GatewayCluster : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-gateway-").FullName;
    private InProcessTestCluster? _cluster;

    public GatewayCluster() => Spare = new SpareGateways(World);

    public ClusterWorld World { get; } = new();

    public KeyRingWorld Keys { get; } = new();

    public SpareGateways Spare { get; }

    /// <summary>Topics on a real database, shared like the cluster.</summary>
    public ServiceProvider Storage { get; private set; } = null!;

    /// <summary>An Orleans client, as an application beside the cluster has one.</summary>
    public IClusterClient Client => _cluster!.Client;

    public IServiceProvider Silo => _cluster!.GetSiloServiceProvider();

    public async ValueTask InitializeAsync()
    {
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureClient(client => client.Services.StartLight());
        builder.ConfigureSilo(
            (_, silo) =>
            {
                silo.Services.StartLight();
                // The modules bring the real grains, whose places the fakes take.
                silo.Services.PostConfigure<GrainTypeOptions>(types =>
                    types.Classes.RemoveWhere(type =>
                        type.Assembly != typeof(GatewayCluster).Assembly
                        && type.Namespace!.StartsWith("OrleansMl.", StringComparison.Ordinal)
                    )
                );
                silo.Services.AddSingleton(World);
                silo.Services.AddSingleton(Keys);
                silo.Services.AddSingleton<IProjects>(ProjectTable.Empty);
                silo.Services.AddTransient(_ =>
                    World.Serving!.GetRequiredService<ModelPredictor>()
                );
                silo.Services.AddTransient(_ =>
                    World.Serving!.GetRequiredService<ModelSignatures>()
                );
                silo.Services.AddTransient<InClusterPredictions>();
                silo.Services.AddKeyedSingleton<IClusterMembershipService, ParticipatingSilos>(
                    ParticipatingSilos.Key
                );
                silo.Services.AddWork<ImportWork>(ImportWork.Kind).AddWork<SumWork>("sum");
                silo.Services.AddSingleton(_ => new Derivations(
                    Storage.GetRequiredService<ICatalog>()
                ));
                silo.Services.AddSingleton(_ => new PrivateDatasets(
                    Storage.GetRequiredService<ICatalog>()
                ));
                silo.Services.AddSingleton(_ => Storage.GetRequiredService<IArtifactReferences>());
                silo.Services.AddSingleton<ImportProtection>();
                silo.Services.AddSingleton<IDatasetImporter>(World.Importer);
                // There are no expectations, so validation reads no rows.
                silo.Services.AddSingleton(new DataValidation(World.Artifacts, null!, null!));
                silo.Services.AddSingleton<ILocalArtifacts>(World.Artifacts);
                silo.Services.AddSingleton<IArtifactStore>(World.Artifacts);
                silo.UseSiloMetadata(
                    new Dictionary<string, string>
                    {
                        [SiloMetadataKeys.Roles] = "gateway,serve",
                        [SiloMetadataKeys.Accelerators] = "cpu",
                        [SiloMetadataKeys.Memory] = "1024",
                        [SiloMetadataKeys.GatewayUrl] = "http://127.0.0.1:8080",
                        [SiloMetadataKeys.GrpcUrl] = "http://127.0.0.1:8081",
                        [SiloMetadataKeys.LabelPrefix + "zone"] = "a",
                    }
                );
            }
        );
        _cluster = builder.Build();
        await _cluster.DeployAsync(TestContext.Current.CancellationToken);
        var options = new StorageOptions();
        options.Database.ConnectionString = $"Data Source={Path.Combine(_folder, "oml.db")}";
        options.Artifacts.Path = Path.Combine(_folder, "artifacts");
        var stores = new ServiceCollection().AddLogging().AddOrleansMlStorage(options);
        MlflowModule.AddStores(stores);
        Storage = stores.BuildServiceProvider();
        await Storage
            .GetRequiredService<IDatabaseMigrator>()
            .MigrateAsync(TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await Spare.DisposeAsync();
        if (_cluster is not null)
            await _cluster.DisposeAsync();
        if (Storage is not null)
            await Storage.DisposeAsync();
        World.Artifacts.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
