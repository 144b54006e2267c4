using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Code;
using OrleansMl.Code.Running;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Events;
using OrleansMl.Core.History;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Evaluation;
using OrleansMl.Core.Training;
using OrleansMl.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Routes;
using OrleansMl.Federated.Tests.Stores;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Tests.Federated;
using OrleansMl.Labeling;
using OrleansMl.Learners;
using OrleansMl.Mlflow;
using OrleansMl.Mlflow.Stores;
using OrleansMl.Retraining;
using OrleansMl.Services;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Sequences;
using OrleansMl.Services.Work;
using OrleansMl.Sockets;
using OrleansMl.TestSupport.Artifacts;
using OrleansMl.TestSupport.Datasets;
using OrleansMl.TestSupport.Operations;
using OrleansMl.TestSupport.Security;
using OrleansMl.TestSupport.Training;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>The gateway on Kestrel at a loopback port, over the shared cluster and ports of its own.</summary>
public sealed class TestGateway : IAsyncDisposable
{
    // Only their routes are used. Their grains and stores are fakes.
    private static readonly SiloModules Modules = SiloModules
        .Kernel.AddMlflow()
        .AddLabeling()
        .AddLearners()
        .AddRetraining(_ => { })
        .AddCode(_ => { })
        .AddFederation(_ => { });

    private readonly WebApplication _app;
    private readonly string _spool;
    private readonly SpareGateways? _spare;

    /// <param name="spare">The pool to return to after the test; null to shut down instead.</param>
    private TestGateway(WebApplication app, string spool, SpareGateways? spare)
    {
        (_app, _spool, _spare) = (app, spool, spare);
        Http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        GrpcUrl = app.Urls.Last();
    }

    public string GrpcUrl { get; }

    public WorldResidency Residency => Services.GetRequiredService<WorldResidency>();

    public HttpClient Http { get; }

    public IServiceProvider Services => _app.Services;

    public MemoryCatalog Catalog => Services.GetRequiredService<MemoryCatalog>();

    public FolderArtifacts Artifacts => Services.GetRequiredService<ClusterWorld>().Artifacts;

    public MemoryMetricsStore Metrics => Services.GetRequiredService<MemoryMetricsStore>();

    public ScriptedImporter Importer => Services.GetRequiredService<ScriptedImporter>();

    public ScriptedEngine Engine => Services.GetRequiredService<ScriptedEngine>();

    public WorldSequences Sequences => Services.GetRequiredService<WorldSequences>();

    public WorldPredictor Predictor => Services.GetRequiredService<WorldPredictor>();

    public IEnumerable<string> SpooledFiles =>
        Directory
            .EnumerateFiles(_spool, "*", SearchOption.AllDirectories)
            .Where(path => Path.GetFileName(path) != ".lock");

    /// <summary>Returns a gateway for exclusive use: from <see cref="SpareGateways"/>, or a new one if options are given.</summary>
    public static async Task<TestGateway> StartAsync(
        GatewayCluster cluster,
        Action<GatewayOptions>? configure = null,
        Action<SecurityOptions>? secure = null,
        TimeProvider? time = null,
        Action<LimitOptions>? limit = null,
        Action<IServiceCollection>? adjust = null
    )
    {
        var asItComes = (configure, secure, time, limit, adjust) is (null, null, null, null, null);
        if (asItComes && cluster.Spare.TryTake(out var spare))
            return new TestGateway(spare.App, spare.Spool, cluster.Spare);
        var spool = Directory.CreateTempSubdirectory("oml-test-spool").FullName;
        var builder = WebApplication.CreateSlimBuilder();
        // The first is HTTP's, the second gRPC's.
        builder.WebHost.ConfigureKestrel(server =>
        {
            server.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http1);
            server.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
        });
        builder.WebHost.UseEpoll(new EpollSettings { Threads = 2 });
        builder.Logging.SetMinimumLevel(LogLevel.Critical);
        var services = builder.Services;
        if (time is not null)
            services.AddSingleton(time);
        services.AddOrleansMlGateway(options =>
        {
            options.SpoolDirectory = spool;
            options.MinFreeBytes = 0;
            configure?.Invoke(options);
        });
        services.AddGatewayHttp(Modules);
        FederatedEndpoints.Add(services);
        MlflowModule.AddNames(services);
        services.AddSingleton<TaskLogs>();
        if (secure is not null)
            services.Configure(secure);
        if (limit is not null)
            services.Configure(limit);
        var silo = cluster.Silo;
        services.AddSingleton(silo.GetRequiredService<IGrainFactory>());
        services.AddSingleton(silo.GetRequiredService<IClusterMembershipService>());
        services.AddKeyedSingleton(
            ParticipatingSilos.Key,
            silo.GetRequiredService<IClusterMembershipService>()
        );
        services.AddSingleton(silo.GetRequiredService<ISiloMetadataCache>());
        services.AddSingleton(silo.GetRequiredService<ILocalSiloDetails>());
        services.AddSingleton(silo.GetRequiredService<IMembershipTable>());
        foreach (var kind in silo.GetServices<WorkKind>())
            services.AddSingleton(kind);
        services.AddSingleton(_ => ActivatorUtilities.CreateInstance<SiloExtensions>(silo));
        services.AddSingleton<WorkKinds>();
        services.AddSingleton(silo.GetRequiredService<IOptions<ClusterOptions>>());
        services.AddSingleton(cluster.Storage.GetRequiredService<IClusterUpgrade>());
        services.AddSingleton(cluster.World);
        services.AddSingleton(cluster.Storage.GetRequiredService<IEventLog>());
        services.AddSingleton(cluster.Storage.GetRequiredService<IConsumerGroups>());
        services.AddSingleton(cluster.Storage.GetRequiredService<EventSignals>());
        services.AddSingleton(cluster.Storage.GetRequiredService<ITrackingStore>());
        services.AddSingleton(cluster.Storage.GetRequiredService<IRegistryStore>());
        services.AddSingleton(cluster.Storage.GetRequiredService<ILoggedModelStore>());
        services.AddSingleton(cluster.Storage.GetRequiredService<IEvaluationDatasetStore>());
        services.AddSingleton(cluster.Storage.GetRequiredService<IScorerStore>());
        services.AddSingleton(cluster.Storage.GetRequiredService<IHistoryStore>());
        services.AddSingleton(cluster.Storage.GetRequiredService<ITrackedFiles>());
        services.AddSingleton(cluster.Storage.GetRequiredService<ITrackingRetention>());
        services.AddSingleton<FaultPlan>();
        Port<ICatalog, MemoryCatalog>(services);
        Port<IDeletions, WorldDeletions>(services);
        services.AddSingleton<RetentionSettings>();
        Port<IArtifactReferences, MemoryArtifactReferences>(services);
        services.AddSingleton<IArtifactStore>(cluster.World.Artifacts);
        services.AddSingleton<ILocalArtifacts>(cluster.World.Artifacts);
        Port<ITrainingMetricsStore, MemoryMetricsStore>(services);
        services.AddSingleton(cluster.World.Importer);
        services.AddSingleton<IDatasetPreview>(cluster.World.Importer);
        services.AddSingleton<IDatasetShards, NoShards>();
        Port<IInferenceEngine, ScriptedEngine>(services);
        Port<ILocalPredictor, WorldPredictor>(services);
        services.AddSingleton<IModelSource, WorldModelSource>();
        services.AddSingleton<IVersionPredictor, WorldModelPredictor>();
        services.AddSingleton<IServingSilos, WorldServingSilos>();
        Port<IAuditLog, MemoryAuditLog>(services);
        Port<IClusterKeys, MemoryClusterKeys>(services);
        Port<IModelResidency, WorldResidency>(services);
        services.AddSingleton<IServingStatistics>(p => p.GetRequiredService<WorldResidency>());
        services.AddOrleansMlServing();
        Port<ISequenceRunner, WorldSequences>(services);
        services.AddSingleton<IExplanationReferences, WorldReferences>();
        services.AddSingleton<TreeExplainer>();
        services.AddSingleton<ModelExplainer>();
        services.AddSingleton<ShapExplainer>();
        Port<IDeviceRegistry, MemoryDeviceRegistry>(services);
        services.AddSingleton<IKnownDevices>(p => p.GetRequiredService<MemoryDeviceRegistry>());
        Port<IUpdateIntake, WorldIntake>(services);
        Port<IStepCounts, WorldStepCounts>(services);
        adjust?.Invoke(services);
        var app = builder.Build();
        cluster.Keys.Join(app.Services.GetRequiredService<KeyRing>());
        app.MapOrleansMlGateway(Modules);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return new TestGateway(app, spool, asItComes ? cluster.Spare : null);
    }

    /// <summary>Sends a request, checks the status and deserializes the response.</summary>
    public async Task<T> SendAsync<T>(
        HttpMethod method,
        string path,
        HttpContent? content = null,
        int status = 200
    )
    {
        using var request = new HttpRequestMessage(method, path) { Content = content };
        using var response = await Http.SendAsync(request, TestContext.Current.CancellationToken);
        var text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True((int)response.StatusCode == status, $"{(int)response.StatusCode}: {text}");
        return JsonSerializer.Deserialize<T>(text, ContractsJson.Options)!;
    }

    public Task<T> GetAsync<T>(string path) => SendAsync<T>(HttpMethod.Get, path);

    /// <summary>Sends a request and asserts a standard error response with this status and code.</summary>
    public async Task<ApiError> RejectedAsync(
        HttpMethod method,
        string path,
        HttpContent? content,
        int status,
        string code
    )
    {
        var error = await SendAsync<ApiError>(method, path, content, status);
        Assert.True(error.Code == code, $"{error.Code}: {error.Error}");
        Assert.NotEmpty(error.Error);
        return error;
    }

    public static StringContent Json(string json) => new(json, Encoding.UTF8, "application/json");

    public static JsonContent Json<T>(T value) =>
        JsonContent.Create(value, options: ContractsJson.Options);

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        // Do not pass a failed test's leftovers to the next test.
        if (_spare is not null && !SpooledFiles.Any())
            _spare.Return(_app, _spool);
        else
            await SpareGateways.EndAsync(_app, _spool);
    }

    private static void Port<TPort, TFake>(IServiceCollection services)
        where TPort : class
        where TFake : class, TPort
    {
        services.AddSingleton<TFake>();
        services.AddSingleton<TPort>(p => p.GetRequiredService<TFake>());
    }
}
